package io.distlock.benchmarks.messages;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.measure.Comparison;
import java.util.Locale;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** The same application with each outbox. Only that library is auto-configured. */
enum Contender {
    POLLER("hand-written poller"),
    DISTLOCK(Comparison.DISTLOCK),
    DISTRIBUTED("distlock, `@DistributedTransaction`"),
    MODULITH("Modulith"),
    BLOCKING_MODULITH("Modulith, blocking send");

    private static final String DISTLOCK_PACKAGE = "io.distlock.";

    private final String title;

    Contender(String title) {
        this.title = title;
    }

    String title() {
        return title;
    }

    String database() {
        return "messages_" + name().toLowerCase(Locale.ROOT);
    }

    SpringApplicationBuilder application() {
        SpringApplicationBuilder application =
                switch (this) {
                    case POLLER ->
                        Applications.without(Checkout.class, DISTLOCK_PACKAGE, Applications.MODULITH)
                                .sources(PollingOutbox.class);
                    case DISTLOCK, DISTRIBUTED ->
                        Applications.of(Checkout.class)
                                .sources(DistlockOutbox.class)
                                .properties(
                                        "distlock.store=memory",
                                        "distlock.txn.log.type=jdbc",
                                        "distlock.txn.messages.enabled=true");
                    case MODULITH, BLOCKING_MODULITH ->
                        Applications.without(Checkout.class, DISTLOCK_PACKAGE)
                                .sources(ModulithOutbox.class)
                                .properties(
                                        "spring.modulith.events.jdbc.schema-initialization.enabled=true",
                                        ModulithOutbox.BLOCKING + "=" + (this == BLOCKING_MODULITH));
                };
        return application
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.application.name=order",
                        "spring.datasource.hikari.maximum-pool-size=32",
                        "spring.kafka.producer.value-serializer=org.springframework.kafka.support.serializer.JacksonJsonSerializer",
                        "spring.kafka.producer.acks=all",
                        "spring.kafka.producer.properties.linger.ms=0");
    }
}
