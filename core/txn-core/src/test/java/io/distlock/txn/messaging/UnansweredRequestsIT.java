package io.distlock.txn.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.tcc.OutboxTable;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Relays on a virtual clock whose requests to the broker fail without an answer. */
class UnansweredRequestsIT extends RelayFixture {

    private static final Duration WITHOUT_DATABASE = Duration.ofSeconds(7);

    private long virtualNanos;

    @Test
    void instanceThatIsCutOffHandsOverAKeyWhichItIsRepairing() throws Exception {
        BlockingSender route = new BlockingSender();
        Relay cutOff = new Relay(route);
        route.isDown = true;
        cutOff.commit("a1", "a2");
        route.isDown = false;
        cutOff.retry();
        assertThat(published).contains("a1", "a2");

        route.isDown = true;
        cutOff.commit("a3");
        runMinutes(7, cutOff, new Relay(new BlockingSender()));

        assertThat(published).endsWith("a3");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void lateRequestIsRepairedAfterTheLeaseWasLost(boolean isLostInFlight) throws Exception {
        PipeliningSender kafka = new PipeliningSender();
        Relay relay = new Relay(kafka);
        kafka.holds = true;
        relay.commit("a1", "a2");
        kafka.holds = false;
        if (isLostInFlight) {
            virtualNanos += WITHOUT_DATABASE.toNanos();
        } else {
            kafka.open.forEach(result -> result.completeExceptionally(new TimeoutException()));
        }
        relay.retry();
        relay.commit("a3");
        if (!isLostInFlight) {
            virtualNanos += WITHOUT_DATABASE.toNanos();
        }

        execute("UPDATE distlock_txn_relay SET members = CONCAT(members, 'lost 00000000000000aa %s 0\n')"
                .formatted("0".repeat(32))); // as another instance's renewal

        published.addAll(kafka.inNetwork);
        runMinutes(1, relay);

        assertThat(published).containsSubsequence("a3", "a1", "a2").endsWith("a3");
    }

    /** A backoff is stored by the database's clock, so it is ended once per virtual minute. */
    private void runMinutes(int minutes, Relay... relays) {
        for (int minute = 0; minute < minutes; minute++) {
            ageRows();
            run(75, Duration.ofMillis(800), relays);
        }
    }

    private void run(int steps, Duration each, Relay... relays) {
        for (int step = 0; step < steps; step++) {
            for (Relay relay : relays) {
                var unused = relay.run.step();
            }
            virtualNanos += each.toNanos();
        }
    }

    private final class Relay {

        final MessageRelay.Run run;
        private final MessageParticipant participant;

        Relay(MessageSender sender) {
            MessageTables tables = new MessageTables(
                    new OutboxTable("messages", transactions, TestTimeout.LIMIT),
                    new MessageTable("messages", transactions, TestTimeout.LIMIT, true));
            MessageRelay relay =
                    new MessageRelay("relay", tables, sender, Duration.ofSeconds(10), () -> virtualNanos, random);
            this.run = relay.start(Runnable::run, Runnable::run);
            this.participant = new MessageParticipant(tables, relay);
        }

        void commit(String... values) throws Exception {
            LocalMessages messages = participant.local(UnaryOperator.identity(), random);
            transactions
                    .inTransaction(connection -> {
                        for (String value : values) {
                            var unused = messages.add(id -> message(id, value));
                        }
                        messages.write(connection);
                        return messages;
                    })
                    .committed();
            work();
        }

        void retry() {
            work();
            ageRows();
            work();
        }

        private void work() {
            run(20, Duration.ofMillis(100), this);
        }
    }

    private final class BlockingSender implements MessageSender {

        boolean isDown;

        @Override
        public void send(StoredMessage message) throws ConnectException {
            if (isDown) {
                throw new ConnectException("Connection refused");
            }
            published.add(message.fields().get("value"));
        }
    }

    private final class PipeliningSender implements MessageSender {

        final List<String> inNetwork = new ArrayList<>();
        final List<CompletableFuture<Void>> open = new ArrayList<>();
        boolean holds;

        @Override
        public void send(StoredMessage message) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void abort() {
            open.forEach(result -> result.cancel(false));
        }

        @Override
        public Optional<Publication> start(StoredMessage message) {
            CompletableFuture<Void> result = new CompletableFuture<>();
            (holds ? inNetwork : published).add(message.fields().get("value"));
            if (holds) {
                open.add(result);
            } else {
                result.complete(null);
            }
            return Optional.of(new Publication() {
                @Override
                public CompletionStage<Void> result() {
                    return result;
                }

                @Override
                public boolean mayArriveLater() {
                    return true;
                }

                @Override
                public Optional<Publication> follow(StoredMessage next) {
                    return start(next);
                }
            });
        }
    }
}
