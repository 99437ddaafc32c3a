package com.example.probe;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Responds to the recorder's queries. */
@RestController
class ProbeController {

    private final MeterRegistry registry;
    private final RequestValve requests;

    ProbeController(MeterRegistry registry, RequestValve requests) {
        this.registry = registry;
        this.requests = requests;
    }

    @GetMapping("/probe/idle")
    String idle() {
        return String.valueOf(requests.isIdle()
                && !Events.awaitsCallback()
                && Stream.of("distlock.held", "distlock.transaction.open")
                        .flatMap(name -> registry.find(name).gauges().stream())
                        .allMatch(gauge -> gauge.value() == 0));
    }

    @GetMapping("/probe/meters")
    String meters() {
        return registry.getMeters().stream().map(ProbeController::describe).collect(Collectors.joining("\n"));
    }

    private static String describe(Meter meter) {
        Meter.Id id = meter.getId();
        String text = id.getName() + " " + id.getType() + " "
                + id.getTags().stream().map(tag -> tag.getKey() + "=" + tag.getValue()).toList();
        if (!id.getName().startsWith("distlock.")) {
            return text;
        }
        if (meter instanceof Counter counter) {
            return text + " count " + (long) counter.count();
        }
        return meter instanceof Timer timer ? text + " count " + timer.count() : text;
    }
}
