package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import io.distlock.txn.Transaction;
import io.distlock.txn.tcc.codec.GeneratedArguments;
import java.lang.reflect.Method;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of one call of a try. They share one branch, and therefore one idempotency key. The transaction learns of a failure only
 * when the call is {@linkplain #close closed}, because it would reject further attempts. Confined to one thread.
 */
public final class TryAttempts implements AutoCloseable {

    private final Transaction transaction;
    private final GeneratedArguments generated = new GeneratedArguments();
    private @Nullable BranchId branch;
    private BranchFence.@Nullable Returned success;
    private @Nullable Throwable failure;

    public TryAttempts(Transaction transaction) {
        this.transaction = transaction;
    }

    public Transaction transaction() {
        return transaction;
    }

    /** Runs the try as {@link TccBean#call} does. Once an attempt has succeeded, later ones only return its result. */
    public @Nullable Object run(TccBean bean, Method method, @Nullable Object[] arguments, TryCall call)
            throws Exception {
        if (success != null) {
            return success.result();
        }
        TccBranchParticipant participant = bean.participant(method);
        boolean isRetry = branch != null;
        BranchId shared = branch == null ? transaction.enlist(participant.name()) : branch;
        branch = shared;
        BranchFence.Returned returned;
        try {
            if (isRetry) {
                requireActive(shared);
            }
            returned = participant.attempt(transaction, shared, isRetry, generated, arguments, call);
        } catch (Throwable t) {
            failure = t;
            throw t;
        }
        success = returned;
        transaction.prepared(shared);
        return returned.result();
    }

    /** Reports the last failure to the transaction, unless an attempt has succeeded. */
    @Override
    public void close() {
        if (success == null && branch != null && failure != null) {
            transaction.failed(branch, failure);
        }
    }

    private void requireActive(BranchId retried) {
        Optional<Throwable> rollbackCause = transaction.rollbackCause();
        if (rollbackCause.isPresent() || transaction.remaining().isZero()) {
            throw new TryRefusedException(
                    "The try of branch %s is not retried, because its transaction can only roll back: %s"
                            .formatted(
                                    retried, rollbackCause.map(String::valueOf).orElse("its deadline has passed")));
        }
    }
}
