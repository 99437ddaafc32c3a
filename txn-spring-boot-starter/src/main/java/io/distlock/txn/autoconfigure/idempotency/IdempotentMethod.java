package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.RequestInProgressException;
import io.distlock.txn.autoconfigure.idempotency.CallCounter.Result;
import io.distlock.txn.idempotency.Request;
import java.util.Optional;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** Runs or replays the calls of one method, inside the method's transaction. Thread-safe. */
final class IdempotentMethod {

    private record Claim(Request request, Optional<String> storedResult) {}

    private final RequestReader requests;
    private final StoredResults results;
    private final RequestStore store;
    private final CallCounter counter;
    private final RollbackCheck rollbacks;

    IdempotentMethod(
            RequestReader requests,
            StoredResults results,
            RequestStore store,
            CallCounter counter,
            RollbackCheck rollbacks) {
        this.requests = requests;
        this.results = results;
        this.store = store;
        this.counter = counter;
        this.rollbacks = rollbacks;
    }

    String name() {
        return requests.name();
    }

    @Nullable
    Object invoke(MethodInvocation invocation) throws Throwable {
        TransactionStatus status = TransactionAspectSupport.currentTransactionStatus();
        int branches = orRollBack(status, rollbacks::before);
        Claim claim = orRollBack(status, () -> claim(invocation, status));
        if (claim.storedResult().isPresent()) {
            counter.count(name(), Result.REPLAYED);
            return results.read(claim.storedResult().get());
        }
        counter.count(name(), Result.EXECUTED);
        Object result = proceed(invocation, claim.request(), status);
        if (!status.isRollbackOnly()) {
            var unused = orRollBack(status, () -> complete(claim.request(), result, status, branches));
        }
        return result;
    }

    private Claim claim(MethodInvocation invocation, TransactionStatus status) {
        try {
            Request request = requests.read(invocation.getArguments());
            return new Claim(request, store.claim(request));
        } catch (InvalidIdempotencyKeyException | RequestInProgressException | IdempotencyKeyReusedException e) {
            counter.count(name(), Result.REJECTED);
            if (e instanceof IdempotencyKeyReusedException && status.isRollbackOnly()) {
                // The record may be that of a failed attempt in this transaction, so the client must be able to retry.
                throw new UnexpectedRollbackException(
                        "'%s' was called with a used key in a transaction that is marked as rollback-only. Retry in a new transaction"
                                .formatted(name()));
            }
            throw e;
        }
    }

    /** Rollback rules can let the work of a failed call commit. */
    private @Nullable Object proceed(MethodInvocation invocation, Request request, TransactionStatus status)
            throws Throwable {
        try {
            return invocation.proceed();
        } catch (Exception e) {
            if (!status.isRollbackOnly() && store.hasLostClaim(request)) {
                status.setRollbackOnly();
            }
            throw e;
        }
    }

    private String complete(Request request, @Nullable Object result, TransactionStatus status, int branches) {
        rollbacks.after(branches);
        if (result != null && !BeanUtils.isSimpleValueType(result.getClass())) {
            status.flush(); // JPA sets the version and timestamps of a returned entity only then
        }
        String stored = results.write(result);
        store.complete(request, stored);
        return stored;
    }

    /** The rollback rules of the method are meant for its own exceptions. */
    private static <T> T orRollBack(TransactionStatus status, Supplier<T> step) {
        try {
            return step.get();
        } catch (RuntimeException e) {
            status.setRollbackOnly();
            throw e;
        }
    }
}
