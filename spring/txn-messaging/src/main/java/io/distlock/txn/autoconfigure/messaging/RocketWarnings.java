package io.distlock.txn.autoconfigure.messaging;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByRandom;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.util.ClassUtils;

/** Reports what the messages of a template skip, and a selector that defeats their order. Thread-safe. */
final class RocketWarnings {

    private static final Log logger = LogFactory.getLog(RocketWarnings.class);

    private static final Set<String> TEMPLATE_METHODS =
            Set.of("send", "convertAndSend", "doConvert", "doSend", "syncSend", "syncSendOrderly", "asyncSend");

    private final boolean isOrdered;
    private final Problems problems;
    private final Set<String> inspected = ConcurrentHashMap.newKeySet();

    RocketWarnings(boolean isOrdered, Problems problems) {
        this.isOrdered = isOrdered;
        this.problems = problems;
    }

    void check(String name, RocketMQTemplate template) {
        if (inspected.contains(name)) {
            return;
        }
        Customizations.reportOverrides(
                problems, name, Customizations.overrides(template, TEMPLATE_METHODS), "the message converter");
        List<String> hooks = ownHooksOf(template.getProducer());
        if (!hooks.isEmpty()) {
            problems.report(MessageProblem.HOOK_WITHOUT_CONTEXT, name, String.join(", ", hooks));
        }
        inspected.add(name);
    }

    /** Called for each message with a key. */
    void checkOrder(String name, RocketMQTemplate template) {
        if (isOrdered && template.getMessageQueueSelector() instanceof SelectMessageQueueByRandom) {
            problems.report(
                    MessageProblem.ORDER_NOT_KEPT, "RocketMQTemplate", name, "SelectMessageQueueByRandom", "queues");
        }
    }

    /** The client's own hooks record its message traces. */
    @SuppressWarnings("deprecation") // the only way to the hooks, which applications use too
    private static List<String> ownHooksOf(DefaultMQProducer producer) {
        try {
            List<?> hooks = (List<?>) Customizations.read(producer.getDefaultMQProducerImpl(), "sendMessageHookList")
                    .orElse(List.of());
            return hooks.stream()
                    .map(Object::getClass)
                    .filter(type -> !Customizations.isInLibrary(type))
                    .map(ClassUtils::getShortName)
                    .toList();
        } catch (RuntimeException e) {
            logger.debug("Cannot inspect the hooks of a RocketMQ producer", e);
            return List.of();
        }
    }
}
