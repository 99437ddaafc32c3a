package io.distlock.txn.autoconfigure.incoming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.spi.InDoubtBranch;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class BranchWatcherTests {

    private final AtomicLong nanoTime = new AtomicLong();
    private final BranchWatcher watcher = new BranchWatcher(Duration.ZERO, nanoTime::get);
    private final List<CompletableFuture<List<InDoubtBranch>>> listings = new CopyOnWriteArrayList<>();
    private final Set<Integer> completed = ConcurrentHashMap.newKeySet();
    private final Logger logger = (Logger) LoggerFactory.getLogger(getClass().getPackageName());

    @AfterEach
    void close() {
        watcher.close();
        logger.setLevel(null);
    }

    @Test
    void concurrentCommandsShareAListingThatBeginsAfterThem() {
        BranchCalls database = participant(() -> noted(new CompletableFuture<>()));
        watch(0, database, () -> completed.add(0));
        await().atMost(TestTimeout.LIMIT).until(() -> listings.size() == 1);
        for (int i = 1; i <= 100; i++) {
            int number = i;
            watch(number, database, () -> completed.add(number));
            var unused = watcher.commandExecuted(call(number).transaction().toString(), "1");
        }
        assertThat(listings).hasSize(1);

        listings.get(0).complete(List.of());

        await().atMost(TestTimeout.LIMIT).until(() -> completed.contains(0) && listings.size() == 2);
        assertThat(completed).containsExactly(0);
        listings.get(1).complete(List.of());
        await().atMost(TestTimeout.LIMIT).until(() -> completed.size() == 101);
    }

    @Test
    void hangingListingDelaysOnlyTheCallsOfItsParticipant() {
        watch(0, participant(() -> noted(new CompletableFuture<>())), () -> completed.add(0));
        await().atMost(TestTimeout.LIMIT).until(() -> listings.size() == 1);

        watch(1, participant(() -> CompletableFuture.completedFuture(List.of())), () -> completed.add(1));

        await().atMost(TestTimeout.LIMIT).until(() -> completed.contains(1));
        assertThat(completed).containsExactly(1);
    }

    @Test
    void failedListingIsRetriedAfterAPauseAndLogged(CapturedOutput output) {
        logger.setLevel(Level.WARN);
        watch(0, participant(() -> noted(CompletableFuture.failedFuture(new IllegalStateException("down")))), () -> {});

        awaitPolls();
        assertThat(listings).hasSize(1);

        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> {
            nanoTime.addAndGet(TestTimeout.NEVER.toNanos());
            assertThat(output).contains("Cannot list the prepared branches of 'stock'", "down");
        });
    }

    @Test
    void failedCompletionIsRetriedAfterAPause() {
        AtomicInteger attempts = new AtomicInteger();
        watch(0, participant(() -> CompletableFuture.completedFuture(List.of())), () -> {
            if (attempts.incrementAndGet() == 1) {
                throw new IllegalStateException("down");
            }
        });
        await().atMost(TestTimeout.LIMIT).until(() -> attempts.get() > 0);

        awaitPolls();
        assertThat(attempts).hasValue(1);

        await().atMost(TestTimeout.LIMIT).until(() -> {
            nanoTime.addAndGet(TestTimeout.NEVER.toNanos());
            return attempts.get() == 2;
        });
    }

    /** Counts the polls of a branch that stays prepared. */
    private void awaitPolls() {
        AtomicInteger polls = new AtomicInteger();
        BranchId prepared = new BranchId(call(999).transaction(), "1.7.1", "healthy");
        BranchCalls healthy = participant(() -> {
            polls.incrementAndGet();
            return CompletableFuture.completedFuture(List.of(new InDoubtBranch(prepared, Duration.ZERO)));
        });
        watcher.watch(call(999), List.of(prepared), healthy, () -> {});
        await().atMost(TestTimeout.LIMIT).until(() -> polls.get() >= 4);
    }

    private CompletableFuture<List<InDoubtBranch>> noted(CompletableFuture<List<InDoubtBranch>> listing) {
        listings.add(listing);
        return listing;
    }

    private void watch(int number, BranchCalls participants, Runnable completion) {
        BranchId branch = new BranchId(call(number).transaction(), "1.7.1", "stock");
        watcher.watch(call(number), List.of(branch), participants, completion);
    }

    private static BranchId call(int number) {
        return new BranchId(new TransactionId("00000000000000a1", "00000000000000b1", number + 1L), "1.7", "service");
    }

    private static BranchCalls participant(Supplier<CompletableFuture<List<InDoubtBranch>>> listing) {
        return (BranchCalls) Proxy.newProxyInstance(
                BranchCalls.class.getClassLoader(),
                new Class<?>[] {BranchCalls.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "inDoubt" -> listing.get();
                    case "hashCode" -> System.identityHashCode(proxy);
                    case "equals" -> proxy == arguments[0];
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
