package io.distlock.spring.proxy;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;

/**
 * Recognizes jobs and listeners that a post-processor registers with the object that it receives. In a circular reference, that object is
 * not the proxy. {@code @EventListener} is not among them, because it looks up its bean by name. Stateless.
 */
final class Listeners {

    /** By name, because the libraries are optional. */
    private static final List<Registrar> REGISTRARS = List.of(
            new Registrar("ScheduledAnnotationBeanPostProcessor", "scheduling", List.of("Scheduled")),
            new Registrar("JmsListenerAnnotationBeanPostProcessor", "jms", List.of("JmsListener")),
            new Registrar(
                    "KafkaListenerAnnotationBeanPostProcessor",
                    "kafka",
                    List.of("KafkaListener", "KafkaHandler", "DltHandler")),
            new Registrar(
                    "RabbitListenerAnnotationBeanPostProcessor",
                    "amqp.rabbit",
                    List.of("RabbitListener", "RabbitHandler")),
            new Registrar("AmqpListenerAnnotationBeanPostProcessor", "amqp.client", List.of("AmqpListener")),
            new Registrar("PulsarListenerAnnotationBeanPostProcessor", "pulsar", List.of("PulsarListener")),
            new Registrar("PulsarReaderAnnotationBeanPostProcessor", "pulsar", List.of("PulsarReader")),
            new Registrar("RedisListenerAnnotationBeanPostProcessor", "data.redis", List.of("RedisListener")),
            new Registrar(
                    "MessagingAnnotationBeanPostProcessor",
                    "integration",
                    List.of(
                            "ServiceActivator",
                            "Transformer",
                            "Filter",
                            "Router",
                            "Splitter",
                            "Aggregator",
                            "InboundChannelAdapter")));

    /** @param project the part of the annotations' package that names their Spring project */
    private record Registrar(String postProcessor, String project, List<String> annotations) {

        Stream<String> presentIn(MergedAnnotations present) {
            return annotations.stream()
                    .filter(name -> present.isPresent("org.springframework." + project + ".annotation." + name));
        }

        boolean isEnabled(ConfigurableListableBeanFactory beans) {
            return beans instanceof AbstractBeanFactory factory
                    && factory.getBeanPostProcessors().stream().anyMatch(each -> matches(each.getClass()));
        }

        private boolean matches(Class<?> type) {
            return ClassUtils.getShortName(type).equals(postProcessor)
                    || (type.getSuperclass() != null && matches(type.getSuperclass()));
        }
    }

    private Listeners() {}

    static boolean isListener(Method method) {
        MergedAnnotations present = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return REGISTRARS.stream()
                .anyMatch(registrar -> registrar.presentIn(present).findAny().isPresent());
    }

    /** The simple name of the annotation for which a post-processor of this context registers the method. */
    static Optional<String> registration(Method method, ConfigurableListableBeanFactory beans) {
        MergedAnnotations present = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
        return REGISTRARS.stream()
                .filter(registrar -> registrar.isEnabled(beans))
                .flatMap(registrar -> registrar.presentIn(present))
                .findFirst();
    }
}
