package io.distlock.benchmarks.reactive;

import io.distlock.devservers.WorkerEvent;
import java.io.IOException;
import java.io.OutputStream;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A WebFlux application whose handlers do no work. It runs until its input ends. */
@EnableAutoConfiguration
@RestController
public class PlainRequestsMain {

    public static void main(String... arguments) throws IOException {
        try (ConfigurableApplicationContext context = SpringApplication.run(PlainRequestsMain.class, arguments)) {
            String port = context.getEnvironment().getRequiredProperty("local.server.port");
            WorkerEvent.tell(System.out, "started", "id", "server", "port", port);
            System.in.transferTo(OutputStream.nullOutputStream());
        }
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
