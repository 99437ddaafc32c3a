package io.distlock.microservices.pairs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.pairs.Cell.Inner;
import io.distlock.txn.autoconfigure.messaging.RecordingBroker;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.time.Duration;
import java.util.Collections;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs the inner feature of a cell once inside its outer one. A confirm or cancel rolls back by failing its first attempt, and an optimistic
 * lock by meeting a conflict. Their retries do nothing.
 */
final class PairRun {

    @SuppressWarnings("UnnecessaryLambda") // it reads better than a method reference
    private static final Runnable NOTHING = () -> {};

    private final Cell cell;
    private final boolean commits;
    private final FeatureService service;
    private final FeatureService partner;
    private final String id = UUID.randomUUID().toString();
    private final String request;
    private final AtomicBoolean isFirstAttempt = new AtomicBoolean(true);
    private volatile boolean hasRun;
    private volatile boolean wasLockedAtTheEnd;
    private volatile @Nullable Throwable failure;

    PairRun(Cell cell, boolean commits, FeatureService service, FeatureService partner) {
        this.cell = cell;
        this.commits = commits;
        this.service = service;
        this.partner = partner;
        this.request = service.script(() -> service.insert(id));
    }

    void run() {
        Throwable thrown = catchThrowable(this::runOuter);
        if (thrown != null && !(thrown instanceof Rollback) && failure == null) {
            throw new AssertionError("The outer feature has failed", thrown);
        }
        Cluster.eventually(
                () -> assertThat(hasRun).isEqualTo(commits || !cell.outer().isListener()));
    }

    /** What the inner feature has thrown. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    boolean wasLockedAtTheEnd() {
        return wasLockedAtTheEnd;
    }

    /** Counts how often the inner feature has taken effect. */
    int effects() {
        return switch (cell.inner()) {
            case CALL -> partner.rows(id);
            case MESSAGE ->
                Collections.frequency(service.bean(RecordingBroker.class).topics(), id);
            default -> service.rows(id);
        };
    }

    void repeatRequest() {
        service.methods().idempotent(request);
    }

    boolean isLocked() {
        return CompletableFuture.supplyAsync(() -> {
                    Optional<LockHandle> lock = service.bean(LockManager.class)
                            .tryAcquire(LockRequest.of("held", id).withWaitTime(Duration.ZERO));
                    lock.ifPresent(LockHandle::close);
                    return lock.isEmpty();
                })
                .join();
    }

    private void runOuter() {
        switch (cell.outer()) {
            case INITIATOR -> initiate(service, this::runInner);
            case CALLED_HANDLER -> initiate(partner, () -> partner.call(service, this::handle));
            case TRY -> initiate(service, this::runInTry);
            case TRY_WITH_INTENT ->
                initiate(service, () -> service.bean(Features.IntentSteps.class)
                        .attempt(service.script(this::runInner)));
            case CONFIRM -> service.methods().initiate(() -> service.step(NOTHING, this::phaseTwo, NOTHING));
            case CANCEL ->
                service.methods().initiate(() -> {
                    service.step(NOTHING, NOTHING, this::phaseTwo);
                    throw new Rollback();
                });
            case AFTER_COMMIT_LISTENER ->
                initiate(service, () -> {
                    service.insert("order");
                    service.afterCommit(this::runInner);
                });
            case LISTENER_IN_A_CALLED_SERVICE ->
                initiate(
                        partner,
                        () -> partner.call(service, () -> {
                            service.step(NOTHING, NOTHING, NOTHING);
                            service.afterCommit(this::runInner);
                        }));
            case IDEMPOTENT_METHOD -> {
                String script = service.script(() -> endAfter(this::runInner));
                service.methods().initiateOnce(script);
                service.methods().initiateOnce(script);
            }
            case OPTIMISTIC_LOCK -> service.methods().optimistic(id, this::optimisticAttempt);
        }
    }

    private void runInner() {
        failure = catchThrowable(() -> {
            switch (cell.inner()) {
                case SQL -> service.insert(id);
                case REQUIRES_NEW -> service.methods().requiresNew(() -> service.insert(id));
                case CALL -> service.call(partner, () -> partner.insert(id));
                case TRY -> service.step(NOTHING, () -> service.insert(id), NOTHING);
                case MESSAGE -> service.bean(TransactionalMessages.class).send(KafkaMessage.of(id, "value"));
                case LOCK -> service.methods().lock(id);
                case IDEMPOTENT -> service.methods().idempotent(request);
            }
        });
        hasRun = true;
    }

    /** A try is rejected for its call only when it returns. */
    private void runInTry() {
        try {
            service.step(this::runInner, NOTHING, NOTHING);
        } catch (RuntimeException e) {
            if (cell.inner() == Inner.CALL) {
                failure = e;
            }
            throw e;
        }
    }

    private void initiate(FeatureService initiator, Runnable work) {
        initiator.methods().initiate(() -> endAfter(work));
    }

    /** Only a call that prepares SQL keeps its locks after the vote. */
    private void handle() {
        runInner();
        if (cell.inner() == Inner.LOCK && cell.mode() != Cell.Mode.NO_LIST_OF_SERVICES) {
            service.insert(id);
        }
    }

    private void phaseTwo() {
        if (isFirstAttempt.getAndSet(false)) {
            endAfter(this::runInner);
        }
    }

    private void optimisticAttempt() {
        if (cell.inner() == Inner.REQUIRES_NEW || cell.inner() == Inner.TRY) {
            endAfter(this::runInner); // their commit places the mark, so no conflict can follow
        } else if (isFirstAttempt.getAndSet(false)) {
            runInner();
            observeLock();
            if (!commits) {
                CompletableFuture.runAsync(() -> service.methods().optimistic(id, NOTHING))
                        .join();
            }
        }
    }

    private void endAfter(Runnable work) {
        work.run();
        observeLock();
        if (!commits) {
            throw new Rollback();
        }
    }

    private void observeLock() {
        wasLockedAtTheEnd = cell.inner() == Inner.LOCK && isLocked();
    }

    static final class Rollback extends RuntimeException {

        private static final long serialVersionUID = 1L;

        Rollback() {
            super("rolled back by the test", null, true, false);
        }
    }
}
