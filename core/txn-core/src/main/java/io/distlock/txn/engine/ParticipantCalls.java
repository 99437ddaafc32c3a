package io.distlock.txn.engine;

import io.distlock.concurrent.Stages;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.OnePhaseParticipant;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls participants, which block, on threads of an executor, where each call is interrupted when its time is up; or on the thread that
 * ends the transaction, where it is cut off. Thread-safe.
 */
public final class ParticipantCalls implements BranchCalls {

    private static final Logger logger = LoggerFactory.getLogger(ParticipantCalls.class);

    private static final Duration PARALLEL_FROM = Duration.ofMillis(2);

    private final TreeMap<String, TransactionParticipant> participants = new TreeMap<>(ParticipantNames.ORDER);
    private final Set<String> preparing = new TreeSet<>(ParticipantNames.ORDER);
    private final Map<String, ResponseTime> responseTimes = new HashMap<>();
    private final Map<String, BackgroundRollbacks> backgroundRollbacks = new ConcurrentHashMap<>();
    private final Map<String, RemainingRollbacks> remainingRollbacks = new ConcurrentHashMap<>();
    private final ReverseRollbacks reverseRollbacks = new ReverseRollbacks(this::rollbackNow);
    private final StoreLimits stores;
    private final ScheduledExecutorService timer;
    private final Duration timeout;
    private final long parallelFromNanos;
    private final ThreadLocal<@Nullable Boolean> inCall = new ThreadLocal<>();
    private final ThreadLocal<@Nullable Duration> here = new ThreadLocal<>();

    /** Calls for these participants; those that need 2 ms or more are called at the same time. */
    public ParticipantCalls(
            Collection<? extends TransactionParticipant> participants,
            ExecutorService threads,
            ScheduledExecutorService timer,
            Duration timeout) {
        this(participants, () -> threads, timer, timeout, PARALLEL_FROM);
    }

    /**
     * Calls with separate threads for each {@linkplain TransactionParticipant#branchStore() store}. Calls that wait for one store, such as a
     * TCC table behind an exhausted pool, then cannot delay the commit in another store that would free the pool.
     *
     * @param threads asked once for each store and once for {@link #later}; the executors are bounded, and not shut down here
     * @param timeout of each call
     * @param parallelFrom participants that answer sooner are called one after the other by the thread that waits for the transaction,
     *     if their calls can be cut off; zero if all calls of a phase are to be made at the same time
     * @throws IllegalArgumentException if two have the same name
     */
    public ParticipantCalls(
            Collection<? extends TransactionParticipant> participants,
            Supplier<ExecutorService> threads,
            ScheduledExecutorService timer,
            Duration timeout,
            Duration parallelFrom) {
        for (TransactionParticipant participant : participants) {
            TransactionParticipant other = this.participants.put(participant.name(), participant);
            if (other != null) {
                throw new IllegalArgumentException("Two participants are called '%s': %s and %s"
                        .formatted(
                                participant.name(),
                                other.getClass().getName(),
                                participant.getClass().getName()));
            }
            responseTimes.put(participant.name(), new ResponseTime());
            if (!(participant instanceof OnePhaseParticipant onePhase) || onePhase.canPrepare()) {
                preparing.add(participant.name());
            }
        }
        this.stores = new StoreLimits(participants, threads, timer);
        this.timer = timer;
        this.timeout = timeout;
        this.parallelFromNanos = parallelFrom.toNanos();
    }

    @Override
    public Set<String> participants() {
        return Collections.unmodifiableSet(preparing);
    }

    @Override
    public boolean knows(String participant) {
        return participants.containsKey(participant);
    }

    @Override
    public boolean isOnePhase(String participant) {
        return participants.get(participant) instanceof OnePhaseParticipant;
    }

    @Override
    public CompletionStage<Vote> prepare(BranchId branch) {
        // the thread that waits for the decision will tell if that takes longer; elsewhere nobody would
        boolean isWaitedFor = here.get() != null;
        return call(
                "prepare of ",
                branch,
                () -> isWaitedFor
                        ? of(branch.participant()).prepareAndHold(branch)
                        : of(branch.participant()).prepare(branch));
    }

    @Override
    public void undecided(BranchId branch) {
        try {
            of(branch.participant()).undecided(branch);
        } catch (RuntimeException e) {
            logger.debug("Branch {} may not have released its resources", branch, e);
        }
    }

    @Override
    public CompletionStage<Boolean> commitOnePhase(BranchId branch) {
        return call(
                "commit of ", branch, () -> ((OnePhaseParticipant) of(branch.participant())).commitOnePhase(branch));
    }

    @Override
    public CompletionStage<Void> commit(BranchId branch) {
        return call("commit of ", branch, () -> {
            of(branch.participant()).commit(branch);
            return null;
        });
    }

    @Override
    public CompletionStage<Void> rollback(BranchId branch) {
        return needsReverseOrder(branch) ? reverseRollbacks.request(branch) : rollbackNow(branch);
    }

    @Override
    public CompletionStage<Void> rollbackInBackground(BranchId branch) {
        return backgroundRollbacks
                .computeIfAbsent(
                        branch.participant(),
                        participant -> new BackgroundRollbacks(this::rollback, timer, timeout, System::nanoTime))
                .request(branch);
    }

    @Override
    public void rollbackLater(BranchId branch) {
        remainingRollbacks
                .computeIfAbsent(
                        branch.participant(),
                        participant -> new RemainingRollbacks(this::rollback, timer, System::nanoTime))
                .add(branch);
    }

    private boolean needsReverseOrder(BranchId branch) {
        TransactionParticipant participant = participants.get(branch.participant());
        return participant != null && participant.rollsBackInReverseOrder();
    }

    private CompletionStage<Void> rollbackNow(BranchId branch) {
        return call("rollback of ", branch, () -> {
            of(branch.participant()).rollback(branch);
            return null;
        });
    }

    @Override
    public CompletionStage<Void> obey(BranchId branch, Decision decision) {
        if (decision == Decision.ABORT && needsReverseOrder(branch)) {
            return reverseRollbacks.request(branch);
        }
        return call(decision == Decision.COMMIT ? "commit of " : "rollback of ", branch, () -> {
            of(branch.participant()).obey(branch, decision);
            return null;
        });
    }

    @Override
    public CompletionStage<BranchStatus> status(BranchId branch) {
        return call("status of ", branch, () -> of(branch.participant()).status(branch));
    }

    @Override
    public CompletionStage<Boolean> hasCommitted(BranchId branch) {
        return call("status of ", branch, () -> of(branch.participant()).hasCommitted(branch));
    }

    @Override
    public CompletionStage<List<InDoubtBranch>> inDoubt(String participant, int limit) {
        if (participants.containsKey(participant) && branchStore(participant) instanceof ServiceStore) {
            return CompletableFuture.completedFuture(List.of());
        }
        return call(stores.threadsOf(participant), "branches in doubt of ", participant, () -> of(participant)
                .inDoubt(limit));
    }

    @Override
    public CompletionStage<List<InDoubtBranch>> inDoubt(
            String participant, String log, Optional<BranchId> after, int limit) {
        return call(stores.threadsOf(participant), "branches in doubt of ", participant, () -> of(participant)
                .inDoubt(log, after, limit));
    }

    @Override
    public CompletionStage<BranchesBelow> below(String participant, TransactionId transaction, String branch) {
        return call(
                stores.threadsOf(participant),
                "branches of ",
                "%s below %s/%s".formatted(participant, transaction, branch),
                () -> of(participant).below(transaction, branch));
    }

    @Override
    public CompletionStage<BranchesBelow> belowUnlessSlow(
            String participant, TransactionId transaction, String branch) {
        return stores.readsOf(participant).read(() -> below(participant, transaction, branch));
    }

    @Override
    public Object branchStore(String participant) {
        return of(participant).branchStore();
    }

    @Override
    public Optional<String> storeIdentity(String participant) {
        return of(participant).storeIdentity();
    }

    @Override
    public void overdue(BranchId branch) {
        later(stores.threadsOf(branch.participant()), () -> {
            try {
                of(branch.participant()).overdue(branch);
            } catch (Exception e) {
                logger.debug("Branch {} keeps its locks until its thread returns", branch, e);
            }
        });
    }

    @Override
    public void later(Runnable task) {
        later(stores.otherThreads(), task);
    }

    private void later(ExecutorService threads, Runnable task) {
        call(threads, "end of ", "overdue work", Executors.callable(task));
    }

    private TransactionParticipant of(String name) {
        TransactionParticipant participant = participants.get(name);
        if (participant == null) {
            throw new IllegalStateException(
                    "This process has no participant '%s', only %s".formatted(name, participants.keySet()));
        }
        return participant;
    }

    /**
     * {@inheritDoc}
     *
     * <p>All branches of participants that answer sooner than another thread would have begun, or else one of the others. None whose call
     * could not be cut off.
     */
    @Override
    public Set<BranchId> forWaitingThread(List<BranchId> branches) {
        if (inCall.get() != null) {
            return Set.of();
        }
        Set<BranchId> quick = new HashSet<>();
        Set<BranchId> slow = Set.of();
        for (BranchId branch : branches) {
            TransactionParticipant participant = participants.get(branch.participant());
            if (participant != null && participant.canCutOff(branch)) {
                if (responseTime(branch).isBelow(parallelFromNanos)) {
                    quick.add(branch);
                } else {
                    slow = Set.of(branch);
                }
            }
        }
        return quick.isEmpty() ? slow : quick;
    }

    @Override
    public void onThisThread(Duration limit, Runnable task) {
        here.set(limit);
        try {
            task.run();
        } finally {
            here.remove();
        }
    }

    private <T extends @Nullable Object> CompletionStage<T> call(String what, BranchId branch, Callable<T> call) {
        Callable<T> logged = () -> {
            try (Scope inLog = TransactionInLog.open(branch.transaction())) {
                return call.call();
            }
        };
        Duration limit = here.get();
        if (limit == null) {
            return call(stores.threadsOf(branch.participant()), what, branch, timed(branch, logged));
        }
        here.remove(); // for this call only: what its answer leads to is done elsewhere
        return callHere(what, branch, logged, Math.min(limit.toNanos(), timeout.toNanos()));
    }

    private <T extends @Nullable Object> CompletionStage<T> callHere(
            String what, BranchId branch, Callable<T> call, long limitNanos) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Optional<ScheduledFuture<?>> alarm = cutOffAfter(limitNanos, what, branch, answer);
        boolean interrupted = Thread.interrupted(); // that was meant for the work, and not for its end
        Boolean outer = inCall.get();
        inCall.set(true);
        long since = System.nanoTime();
        try {
            answer.complete(call.call());
        } catch (InterruptedException e) {
            interrupted = true;
            answer.completeExceptionally(e);
        } catch (Throwable e) {
            answer.completeExceptionally(e);
        } finally {
            if (outer == null) {
                inCall.remove();
            }
            alarm.ifPresent(future -> future.cancel(false));
            responseTime(branch).answered(System.nanoTime() - since);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return answer;
    }

    /** Empty if this process is shutting down: the call then takes as long as it takes. */
    private Optional<ScheduledFuture<?>> cutOffAfter(
            long limitNanos, String what, BranchId branch, CompletableFuture<?> answer) {
        try {
            return Optional.of(timer.schedule(
                    () -> {
                        answer.completeExceptionally(new TimeoutException(
                                "No response to %s%s after %d ms".formatted(what, branch, limitNanos / 1_000_000)));
                        responseTime(branch).wasLate();
                        of(branch.participant()).cutOff(branch);
                    },
                    limitNanos,
                    TimeUnit.NANOSECONDS));
        } catch (RejectedExecutionException e) {
            return Optional.empty();
        }
    }

    private ResponseTime responseTime(BranchId branch) {
        return Objects.requireNonNull(responseTimes.get(branch.participant()), branch.participant());
    }

    private <T extends @Nullable Object> Callable<T> timed(BranchId branch, Callable<T> call) {
        return () -> {
            long since = System.nanoTime();
            try {
                return call.call();
            } finally {
                long took = System.nanoTime() - since;
                ResponseTime responseTime = responseTimes.get(branch.participant());
                if (responseTime != null) {
                    responseTime.answered(took);
                    if (took >= timeout.toNanos()) {
                        responseTime.wasLate();
                    }
                }
            }
        };
    }

    private <T extends @Nullable Object> CompletionStage<T> call(
            ExecutorService threads, String what, Object subject, Callable<T> call) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (inCall.get() != null) {
            // a participant that runs a transaction of its own: were all threads in such, none were left for what they
            // wait for
            complete(answer, call);
            return answer;
        }
        try {
            Future<?> running = threads.submit(() -> {
                CompletableFuture<T> result = new CompletableFuture<>();
                inCall.set(true);
                try {
                    complete(result, call);
                } finally {
                    inCall.remove(); // what the answer leads to is no part of the call
                }
                result.whenComplete(Stages.completing(answer));
            });
            ScheduledFuture<?> limit = timer.schedule(
                    () -> {
                        answer.completeExceptionally(
                                new TimeoutException("No response to %s%s after %s".formatted(what, subject, timeout)));
                        running.cancel(true);
                    },
                    timeout.toNanos(),
                    TimeUnit.NANOSECONDS);
            answer.whenComplete((ignored, failure) -> limit.cancel(false));
        } catch (RejectedExecutionException e) {
            answer.completeExceptionally(e);
        }
        return answer;
    }

    private static <T extends @Nullable Object> void complete(CompletableFuture<T> answer, Callable<T> call) {
        try {
            answer.complete(call.call());
        } catch (Throwable e) {
            answer.completeExceptionally(e);
        }
    }

    /**
     * How quickly a participant answers. Kept near the quickest of its latest answers, so that a process without free CPU does not make it
     * look slow. Thread-safe; of two answers at the same time one may not count.
     */
    private static final class ResponseTime {

        private static final int WEIGHT_OF_SLOWER = 64;
        private static final int CALLS_OF_DISTRUST = 64;

        private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE);
        private final AtomicInteger distrust = new AtomicInteger();

        void answered(long took) {
            long before = nanos.get();
            if (took <= before) {
                nanos.lazySet(took);
            } else {
                nanos.lazySet(before + (took - before) / WEIGHT_OF_SLOWER);
            }
            if (distrust.get() > 0) {
                distrust.decrementAndGet();
            }
        }

        /** A call got no answer in time: the next ones are not waited for one after the other. */
        void wasLate() {
            distrust.set(CALLS_OF_DISTRUST);
        }

        boolean isBelow(long limitNanos) {
            return distrust.get() <= 0 && nanos.get() < limitNanos;
        }
    }
}
