package io.distlock.benchmarks.messages;

import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.modulith.events.EventExternalizationConfiguration;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.modulith.events.support.EventExternalizerModuleListener;

/** Spring Modulith's JDBC registry and externalizer, with a {@code KafkaTemplate} as the transport. Thread-safe. */
final class ModulithOutbox implements Outbox {

    /** Whether the task executor's eight threads wait for the broker and complete publications, instead of the producer's one thread. */
    static final String BLOCKING = "benchmark.blocking-send";

    private final ApplicationContext context;

    ModulithOutbox(ApplicationContext context) {
        this.context = context;
    }

    @Bean
    static EventExternalizerModuleListener externalizer(
            EventExternalizationConfiguration configuration,
            KafkaTemplate<Object, Object> kafka,
            @Value("${" + BLOCKING + ":false}") boolean blocks) {
        return new EventExternalizerModuleListener(configuration, (event, target) -> {
            CompletableFuture<?> sent = kafka.send(target.getTarget(), ((OrderPlaced) event).id(), event);
            return blocks ? CompletableFuture.completedFuture(sent.join()) : sent;
        });
    }

    @Override
    public void publish(OrderPlaced event) {
        context.publishEvent(event);
    }

    @Override
    public void resume() {
        context.getBean(IncompleteEventPublications.class).resubmitIncompletePublications(publication -> true);
    }

    @Override
    public String pendingRows() {
        return "SELECT 1 FROM event_publication WHERE completion_date IS NULL";
    }
}
