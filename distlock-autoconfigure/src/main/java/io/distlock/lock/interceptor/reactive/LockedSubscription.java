package io.distlock.lock.interceptor.reactive;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.interceptor.call.AnnotatedLock;
import io.distlock.lock.interceptor.call.ContextSwitch;
import io.distlock.lock.interceptor.call.JointRelease;
import io.distlock.lock.interceptor.call.LockedCall;
import io.distlock.lock.interceptor.call.SpringAfterTransaction;
import io.distlock.lock.interceptor.operation.ReturnKind;
import io.distlock.spring.CallerContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.reactivestreams.Subscription;
import org.springframework.transaction.TransactionDefinition;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;
import reactor.core.publisher.SignalType;

/**
 * One subscription of a publisher that works under a lock. Thread-safe: the lock may arrive while the subscription ends; each
 * side writes its field before it reads the other's, so at least one of them releases.
 */
final class LockedSubscription {

    private final LockedCall call;
    private final EnclosingTransaction transaction;
    private final TransactionLocks.Turn turn;
    private final LockedWork method;

    /** The locks in whose context the lock was last requested. */
    private volatile LockContext outer;

    private volatile @Nullable CompletableFuture<LockHandle> waiting;
    private volatile @Nullable JointRelease release;
    private volatile @Nullable Subscription working;
    private volatile boolean ended;

    LockedSubscription(LockedCall call, EnclosingTransaction transaction, LockContext caller, LockedWork method) {
        this.call = call;
        this.method = method;
        this.transaction = transaction;
        this.turn = transaction.locks().turn(call.request(), caller);
        this.outer = caller;
    }

    Flux<Object> run() {
        return Mono.create(this::acquire)
                .map(Optional::of)
                .onErrorResume(
                        LockNotAcquiredException.class,
                        busy -> call.throwsWhenBusy() ? Mono.error(busy) : Mono.just(Optional.empty()))
                .flatMapMany(granted -> granted.map(this::hold).orElseGet(this::insteadOfWork))
                .doOnTerminate(this::end) // before the subscriber hears of it
                .doFinally(signal -> {
                    if (signal == SignalType.CANCEL) {
                        cancelled(); // after the work was cancelled, so that it begins no further transaction
                    }
                });
    }

    private void acquire(MonoSink<JointRelease> sink) {
        try (CallerContext.Scope scope = CallerContext.open(sink.contextView())) {
            acquireInContext(sink);
        }
    }

    private void acquireInContext(MonoSink<JointRelease> sink) {
        CompletableFuture<JointRelease> grant = request();
        call.threads().goOnAfter(grant, () -> grant.whenComplete((granted, failure) -> answer(sink, granted, failure)));
    }

    /** Requests the lock, and does so again if another call of the transaction passes it on meanwhile. */
    private CompletableFuture<JointRelease> request() {
        TransactionLocks.Offer offer = turn.offer();
        outer = offer.locks();
        CompletableFuture<LockHandle> handle;
        try (LockContext.Scope scope = ContextSwitch.to(outer)) {
            handle = call.acquireAsync();
        }
        waiting = handle;
        CompletableFuture<JointRelease> grant = handle.thenApply(this::arrived)
                .exceptionallyCompose(
                        failure -> handle.isCancelled() && offer.outdated().isDone() && !ended
                                ? request()
                                : CompletableFuture.failedFuture(failure));
        var unused = offer.outdated().thenRun(() -> handle.cancel(true));
        if (ended) {
            end();
        }
        return grant;
    }

    private void answer(MonoSink<JointRelease> sink, @Nullable JointRelease granted, @Nullable Throwable failure) {
        if (granted != null) {
            sink.success(granted);
        } else if (failure != null && !ended) {
            sink.error(Stages.cause(failure));
        }
    }

    private JointRelease arrived(LockHandle handle) {
        JointRelease granted;
        try (LockContext.Scope scope = ContextSwitch.to(outer)) {
            granted = new JointRelease(call.hold(handle), call.releasesAfterTransaction());
        }
        turn.granted();
        release = granted;
        if (ended) {
            end();
        }
        return granted;
    }

    private void cancelled() {
        JointRelease granted = release;
        if (granted != null && !ended) {
            granted.workCancelled();
        }
        end();
    }

    private void end() {
        ended = true;
        CompletableFuture<LockHandle> handle = waiting;
        if (handle != null) {
            handle.cancel(true);
        }
        JointRelease granted = release;
        if (granted == null) {
            turn.end();
        } else {
            method.afterEnd(() -> {
                granted.workEnded();
                turn.end();
            });
        }
    }

    private Flux<Object> hold(JointRelease granted) {
        AnnotatedLock lock = granted.lock();
        try (LockContext.Scope scope = ContextSwitch.to(outer.with(lock.handle()))) {
            call.begin(lock);
        }
        if (call.releasesAfterTransaction()
                && !transaction.equals(EnclosingTransaction.NONE)
                && !requiresNewTransaction()
                && !call.annotatedLocks().isCovered(lock, outer)) {
            transaction.keep(granted, turn);
        }
        Flux<Object> work = work(lock).doOnError(granted::workFailed);
        if (call.operation().returnKind() == ReturnKind.FLUX
                || call.operation().returnKind().isFlow()) {
            work = work.doOnNext(element -> turn.emitted());
        }
        if (!lock.failsWhenLost()) {
            return work;
        }
        return work.onErrorMap(failure -> lock.explain(failure, false))
                .concatWith(Mono.fromRunnable(lock::requireNotLost))
                .doOnSubscribe(subscription -> working = subscription)
                .takeUntilOther(loss(lock));
    }

    private boolean requiresNewTransaction() {
        return SpringAfterTransaction.propagations(call.invocation())
                .anyMatch(propagation -> propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    }

    private Flux<Object> work(AnnotatedLock lock) {
        LockContext context = outer.with(lock.handle());
        return Flux.from(subscriber -> {
                    try (LockContext.Scope scope = ContextSwitch.to(context)) {
                        invoke(lock, context).subscribe(subscriber);
                    }
                })
                .contextWrite(carried -> carried.put(LockContext.class, context));
    }

    private Flux<Object> invoke(AnnotatedLock lock, LockContext context) {
        lock.completionPending(); // a cancellation does not stop the method, which may write before it returns
        try {
            return ended ? Flux.never() : flux(method.proceed(context));
        } catch (Throwable failure) {
            return Flux.error(failure);
        } finally {
            lock.completed();
        }
    }

    private Flux<Object> insteadOfWork() {
        try {
            return flux(method.fallBack());
        } catch (Throwable failure) {
            return Flux.error(failure);
        }
    }

    private Mono<Object> loss(AnnotatedLock lock) {
        return Mono.create(sink -> lock.handle().onLost(lost -> call.threads().execute(() -> {
            Subscription work = working;
            if (work != null) {
                work.cancel(); // takeUntilOther does not, after an error of the other
            }
            sink.error(lock.lostException());
        })));
    }

    private static Flux<Object> flux(@Nullable Object returned) {
        return returned == null ? Flux.empty() : Flux.from((Publisher<?>) returned);
    }
}
