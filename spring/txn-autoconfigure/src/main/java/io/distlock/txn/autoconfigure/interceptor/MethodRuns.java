package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.joined.ThreadEntities;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.engine.ReturnedFuture;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.transaction.IllegalTransactionStateException;

/**
 * The runs of an annotated method's body in one call, which advice inside the transaction can repeat or replace. It is an attribute of the
 * invocation, which the invocation's clones share. Confined to the thread of the call, except for {@link #requireOwnThread}.
 */
final class MethodRuns {

    private static final String ATTRIBUTE = MethodRuns.class.getName();

    /**
     * @param writes those of the body
     * @param atEnd those of the transaction when the body ended
     */
    record Run(Writes writes, Writes atEnd, boolean hasFailed) {}

    private final String method;
    private final Predicate<Throwable> rollsBack;
    private final boolean declaresFuture;
    private final Thread owner = Thread.currentThread();

    private volatile @Nullable RuntimeException rejection;
    private @Nullable Run last;
    private List<Object> earlierChanges = List.of();
    private Runnable afterRun = () -> {};

    MethodRuns(
            ProxyMethodInvocation invocation, String method, Predicate<Throwable> rollsBack, boolean declaresFuture) {
        this.method = method;
        this.rollsBack = rollsBack;
        this.declaresFuture = declaresFuture;
        invocation.setUserAttribute(ATTRIBUTE, this);
    }

    /** Empty if the method runs without a transaction. */
    static Optional<MethodRuns> of(MethodInvocation invocation) {
        return invocation instanceof ProxyMethodInvocation proxied
                ? Optional.ofNullable((MethodRuns) proxied.getUserAttribute(ATTRIBUTE))
                : Optional.empty();
    }

    /** Runs the body. If it fails and leaves work, its transaction cannot commit. */
    @Nullable
    Object run(MethodInvocation invocation) throws Throwable {
        requireOwnThread();
        ThreadTransaction thread = ThreadTransaction.current().orElse(null);
        if (thread == null) {
            return invocation.proceed(); // JTA has suspended it for @Transactional on the same method
        }
        Writes before = Writes.of(thread);
        Throwable failure = null;
        try {
            Object result = invocation.proceed();
            failure = failureOf(result);
            return result;
        } catch (Throwable thrown) {
            failure = thrown;
            throw thrown;
        } finally {
            ended(thread, before, failure);
        }
    }

    /** Returns the exception of a failed future. An incomplete or cancelled one ends the call, whatever the rollback rules say. */
    @Nullable
    Throwable failureOf(@Nullable Object result) {
        try {
            return declaresFuture
                    ? ReturnedFuture.failureOf(result, method, IllegalTransactionStateException::new)
                            .orElse(null)
                    : null;
        } catch (RuntimeException e) {
            reject(e);
            throw e;
        }
    }

    void requireOwnThread() {
        if (!Thread.currentThread().equals(owner)) {
            RuntimeException thrown =
                    TransactionProblem.ADVICE_ON_OTHER_THREAD.rejection(IllegalTransactionStateException::new, method);
            reject(thrown);
            throw thrown;
        }
    }

    /** Lets the call end with this exception, even if a fallback hides it. The first one is kept. */
    void reject(RuntimeException exception) {
        if (rejection == null) {
            rejection = exception;
        }
    }

    Optional<RuntimeException> rejection() {
        return Optional.ofNullable(rejection);
    }

    String method() {
        return method;
    }

    boolean rollsBack(Throwable failure) {
        return rollsBack.test(failure);
    }

    /** Returns the last run, unless an earlier call has returned it. */
    Optional<Run> takeLast() {
        Optional<Run> taken = Optional.ofNullable(last);
        last = null;
        return taken;
    }

    /** The action runs after each run, while its entities are still managed. */
    void afterEach(Runnable action) {
        afterRun = action;
    }

    /** The entities that enclosing code has changed so far are not the work of the next run. */
    void disregardChangedEntities() {
        earlierChanges = ThreadEntities.unflushedChanges();
    }

    private boolean hasChangedEntities() {
        List<Object> changes = ThreadEntities.unflushedChanges();
        return !changes.isEmpty() && !changes.equals(earlierChanges);
    }

    private void ended(ThreadTransaction thread, Writes before, @Nullable Throwable failure) {
        Writes now = Writes.of(thread);
        Writes writes = now.since(before);
        if (failure != null && !thread.isBypassed() && hasChangedEntities()) {
            writes = writes.plus(Writes.UNFLUSHED);
        }
        if (failure != null && writes.remain() && rollsBack(failure)) {
            HiddenExceptionCheck.add(thread, method, failure);
        }
        last = new Run(writes, now, failure != null);
        afterRun.run();
    }
}
