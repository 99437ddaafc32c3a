package io.distlock.txn.autoconfigure.messaging;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.core.RoutingKafkaTemplate;

/** Reports what the messages of a template skip, and settings that defeat their order. Thread-safe. */
final class KafkaWarnings {

    private static final Set<String> TEMPLATE_METHODS = Set.of("send", "doSend", "getTheProducer");
    private static final Set<String> FACTORY_METHODS = Set.of(
            "createProducer",
            "createNonTransactionalProducer",
            "createKafkaProducer",
            "createRawProducer",
            "getProducerConfigs");

    private final boolean isOrdered;
    private final Set<Route> inspected = ConcurrentHashMap.newKeySet();
    private final Problems problems;

    /** A routing template has several factories. */
    private record Route(String template, ProducerFactory<?, ?> factory) {}

    KafkaWarnings(boolean isOrdered, Problems problems) {
        this.problems = problems;
        this.isOrdered = isOrdered;
    }

    void checkCustomizations(String name, KafkaTemplate<?, ?> template, ProducerFactory<?, ?> factory) {
        if (inspected.contains(new Route(name, factory))) {
            return;
        }
        Set<String> methods = new HashSet<>(TEMPLATE_METHODS);
        if (!(template instanceof RoutingKafkaTemplate)) {
            methods.add("getProducerFactory");
        }
        Set<String> skipped = Customizations.overrides(template, methods);
        skipped.addAll(Customizations.overrides(factory, FACTORY_METHODS));
        Customizations.reportOverrides(
                problems, name, skipped, "a ProducerInterceptor or the configuration properties of the factory");
        if (!factory.getPostProcessors().isEmpty()) {
            problems.report(
                    MessageProblem.SETTING_SKIPPED,
                    name,
                    "the post processors of its producer factory",
                    "a ProducerInterceptor");
        }
        inspected.add(new Route(name, factory));
    }

    /** Overriding such a setting would move records to other partitions. */
    void checkOrder(String name, Map<String, Object> config, ProducerRecord<byte[], byte[]> record) {
        if (isOrdered && record.key() != null && record.partition() == null) {
            settingThatIgnoresKeys(config)
                    .ifPresent(setting -> problems.report(
                            MessageProblem.ORDER_NOT_KEPT, "KafkaTemplate", name, setting, "partitions"));
        }
    }

    /** Other partitioners than Kafka's have been rejected. Of those, only the DefaultPartitioner of Kafka 3 hashes the key. */
    private static Optional<String> settingThatIgnoresKeys(Map<String, Object> config) {
        Object partitioner = config.get(ProducerConfig.PARTITIONER_CLASS_CONFIG);
        if (partitioner == null) {
            Object ignoresKeys = config.get(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG);
            return Boolean.parseBoolean(String.valueOf(ignoresKeys).trim())
                    ? Optional.of("partitioner.ignore.keys=true")
                    : Optional.empty();
        }
        String type = partitioner instanceof Class<?> known
                ? known.getName()
                : partitioner.toString().trim();
        return type.endsWith(".DefaultPartitioner") ? Optional.empty() : Optional.of("partitioner.class=" + type);
    }
}
