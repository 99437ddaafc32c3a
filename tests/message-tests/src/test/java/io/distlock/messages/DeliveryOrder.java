package io.distlock.messages;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares what a broker has received with what has committed. Redeliveries are allowed.
 *
 * @param committed the bodies of each key, in the order of their transactions
 */
record DeliveryOrder(Map<String, List<String>> committed, List<TestBroker.Received> received) {

    enum Violation {
        MISSING,
        NOT_COMMITTED,
        REORDERED,
        STALE_LAST_MESSAGE,
        CHANGED_ID
    }

    /** A violation, with the bodies of its key. */
    record Finding(Violation violation, String key, List<String> committed, List<String> received) {

        /** Whether deliveries that are still under way can explain it. */
        boolean isTransient() {
            return violation == Violation.MISSING || violation == Violation.STALE_LAST_MESSAGE;
        }
    }

    List<Finding> findings() {
        Map<String, List<TestBroker.Received>> byKey =
                received.stream().collect(Collectors.groupingBy(TestBroker.Received::key));
        Set<String> keys = new TreeSet<>(committed.keySet());
        keys.addAll(byKey.keySet());
        List<Finding> findings = new ArrayList<>();
        for (String key : keys) {
            List<String> expected = committed.getOrDefault(key, List.of());
            List<TestBroker.Received> messages = byKey.getOrDefault(key, List.of());
            violations(expected, messages)
                    .forEach(violation -> findings.add(new Finding(violation, key, expected, bodies(messages))));
        }
        return findings;
    }

    private static List<Violation> violations(List<String> expected, List<TestBroker.Received> messages) {
        List<String> bodies = bodies(messages);
        List<String> firsts = bodies.stream().distinct().toList();
        List<Violation> violations = new ArrayList<>();
        if (!firsts.containsAll(expected)) {
            violations.add(Violation.MISSING);
        } else if (!expected.isEmpty() && !last(bodies).equals(last(expected))) {
            violations.add(Violation.STALE_LAST_MESSAGE);
        }
        if (!expected.containsAll(firsts)) {
            violations.add(Violation.NOT_COMMITTED);
        } else if (!firsts.equals(expected.stream().filter(firsts::contains).toList())) {
            violations.add(Violation.REORDERED);
        }
        long withIds = messages.stream()
                .map(message -> List.of(message.body(), message.id()))
                .distinct()
                .count();
        if (withIds > firsts.size()) {
            violations.add(Violation.CHANGED_ID);
        }
        return violations;
    }

    private static List<String> bodies(List<TestBroker.Received> messages) {
        return messages.stream().map(TestBroker.Received::body).toList();
    }

    private static String last(List<String> bodies) {
        return bodies.get(bodies.size() - 1);
    }
}
