package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;

/** Records commits and arrivals, and checks what the manual promises without {@code ordered}. Confined to one thread. */
final class UnorderedPromises {

    private static final Duration WAIT_FOR_OTHER_KEYS_MAX = Duration.ofSeconds(1);

    private final Simulation simulation;
    private final Map<Long, Sent> sent = new LinkedHashMap<>();
    private final List<StoredMessage> arrivals = new ArrayList<>();
    private final Map<Long, Long> arrivalNanos = new HashMap<>();

    private record Sent(StoredMessage message, List<StoredMessage> call, int thread, long commitNanos) {}

    UnorderedPromises(Simulation simulation) {
        this.simulation = simulation;
    }

    void committed(int thread, List<StoredMessage> call) {
        simulation.trace(
                "thread {} commits {}",
                thread,
                call.stream().map(StoredMessage::id).toList());
        call.forEach(message -> sent.put(
                id(message), new Sent(message, call, thread, simulation.time().nanoTime())));
    }

    void arrived(StoredMessage message) {
        simulation.trace("message {} arrives at {}", message.id(), message.sequence());
        arrivals.add(message);
        arrivalNanos.putIfAbsent(id(message), simulation.time().nanoTime());
    }

    List<Long> arrivalsAt(String destination) {
        return arrivals.stream()
                .filter(message -> message.destination().equals(destination))
                .map(UnorderedPromises::id)
                .toList();
    }

    /** Checks the promises that also hold after failures. */
    void checkDelivery() {
        assertThat(missing(each -> true)).as("lost messages").isEmpty();
        assertThat(arrivals.stream()
                        .filter(message -> !message.equals(sent.get(id(message)).message()))
                        .map(StoredMessage::id))
                .as("changed messages")
                .isEmpty();
        checkOrder("call", each -> each.call().get(0).id(), each -> false);
    }

    /** Checks the promises that hold only if nothing has failed. */
    void checkFaultlessDelivery() {
        assertThat(arrivals.stream().map(StoredMessage::id))
                .as("duplicated messages")
                .doesNotHaveDuplicates();
        checkOrder(
                "key",
                each -> List.of(
                        each.thread(),
                        each.call().get(0).target(),
                        each.message().sequence()),
                this::hasWaitedForOtherKeys);
    }

    /** Checks that each call has arrived unless it needs a dead partition. */
    void checkHealthyPartitions(Predicate<StoredMessage> isDead) {
        assertThat(missing(each -> each.call().stream().noneMatch(isDead)))
                .as("messages that a dead partition delays")
                .isEmpty();
    }

    private List<Long> missing(Predicate<Sent> isDue) {
        return sent.keySet().stream()
                .filter(id -> !arrivalNanos.containsKey(id) && isDue.test(sent.get(id)))
                .toList();
    }

    private void checkOrder(String scope, Function<Sent, Object> group, Predicate<Sent> mayBeOvertaken) {
        Map<Object, MessageSequence> sequences = new HashMap<>();
        sent.forEach((id, each) -> sequences
                .computeIfAbsent(group.apply(each), name -> new MessageSequence())
                .commit(id));
        for (StoredMessage message : arrivals) {
            List<Long> overtaken =
                    sequences.get(group.apply(sent.get(id(message)))).arrive(id(message));
            assertThat(overtaken.stream().filter(id -> !mayBeOvertaken.test(sent.get(id))))
                    .as("message %s overtakes in its %s", message.id(), scope)
                    .isEmpty();
        }
    }

    private boolean hasWaitedForOtherKeys(Sent late) {
        return late.call().stream()
                .takeWhile(message -> !message.equals(late.message()))
                .filter(message -> !message.sequence().equals(late.message().sequence()))
                .anyMatch(message ->
                        arrivalNanos.get(id(message)) - late.commitNanos() >= WAIT_FOR_OTHER_KEYS_MAX.toNanos());
    }

    private static long id(StoredMessage message) {
        return Long.parseLong(message.id());
    }
}
