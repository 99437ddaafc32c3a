package io.distlock.benchmarks.reactive;

import io.distlock.devservers.WorkerEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A WebFlux application whose handlers do no work, and a copy without distlock. Both run until the input ends. */
@EnableAutoConfiguration
@RestController
public class PlainRequestsMain {

    public static void main(String... arguments) throws IOException {
        try (ConfigurableApplicationContext own = start("own", List.of(arguments));
                ConfigurableApplicationContext plain =
                        start("plain", List.of(arguments), "--distlock.txn.enabled=false")) {
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static ConfigurableApplicationContext start(String id, List<String> common, String... own) {
        ConfigurableApplicationContext context = SpringApplication.run(
                PlainRequestsMain.class,
                Stream.concat(common.stream(), Stream.of(own)).toArray(String[]::new));
        String port = context.getEnvironment().getRequiredProperty("local.server.port");
        WorkerEvent.tell(System.out, "started", "id", id, "port", port);
        return context;
    }

    @GetMapping("/direct")
    Mono<String> direct() {
        return Mono.just("book");
    }

    @GetMapping("/scheduled")
    Mono<String> scheduled() {
        return Mono.fromCallable(() -> "book").subscribeOn(Schedulers.boundedElastic());
    }
}
