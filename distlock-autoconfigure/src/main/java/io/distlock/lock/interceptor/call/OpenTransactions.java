package io.distlock.lock.interceptor.call;

import io.distlock.concurrent.ApplicationLoader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.ReactiveTransaction;
import org.springframework.transaction.TransactionExecution;

/**
 * The transactions that can outlive the locked call in which they began. A reactive commit continues after a cancellation, and so does
 * blocking work on another thread.
 *
 * <p>Spring gives its transaction listeners no access to Reactor's context. A transaction is therefore known to belong to a call only if
 * the call's lock was on the thread at its begin. An abandoned call also waits for the other transactions that began while it held its
 * lock, because they may be its own. Completion is polled, since Spring skips the listeners if an after-commit callback fails.
 * Thread-safe.
 */
public final class OpenTransactions {

    private static final Log logger = LogFactory.getLog(OpenTransactions.class);

    private static final Duration POLL = Duration.ofMillis(10);

    /** How long an abandoned call waits for its own transaction to begin its commit. Spring can leak one that is cancelled early. */
    private static final Duration OWN_MAX = Duration.ofSeconds(30);

    /** The same for a transaction that may be unrelated, and may itself be waiting for the lock. */
    private static final Duration OTHER_MAX = Duration.ofSeconds(1);

    private final Executor afterPause = ApplicationLoader.current().timer(POLL);
    private final AtomicInteger asynchronousCalls = new AtomicInteger();

    /** Weak, because Spring reports no end of a reactive transaction that is cancelled during its begin. */
    private final Map<TransactionExecution, State> open = new WeakHashMap<>(); // guarded by this

    private volatile boolean anyOpen; // written under this
    private volatile long count; // written under this

    /** Records a transaction that is about to begin with these locks on its thread, unless no call can be concerned. */
    public void beforeBegin(TransactionExecution transaction, List<AnnotatedLock> locks) {
        boolean reactive = transaction instanceof ReactiveTransaction;
        if (asynchronousCalls.get() > 0 || (reactive && !locks.isEmpty())) {
            synchronized (this) {
                long number = count + 1;
                count = number;
                anyOpen = true;
                open.put(transaction, new State(number, locks, reactive ? Phase.CONNECTING : Phase.ACTIVE));
            }
        }
    }

    public void begun(TransactionExecution transaction) {
        advance(transaction, Phase.ACTIVE);
    }

    public void committing(TransactionExecution transaction) {
        advance(transaction, Phase.COMMITTING);
        setPending(transaction, true);
    }

    public void ended(TransactionExecution transaction) {
        setPending(transaction, false);
        if (anyOpen) {
            synchronized (this) {
                open.remove(transaction);
                anyOpen = !open.isEmpty();
            }
        }
    }

    private void setPending(TransactionExecution transaction, boolean isPending) {
        State state = transaction instanceof ReactiveTransaction ? stateOf(transaction) : null;
        if (state != null) {
            state.locks().forEach(lock -> lock.setPending(transaction, isPending));
        }
    }

    private synchronized @Nullable State stateOf(TransactionExecution transaction) {
        return open.get(transaction);
    }

    private void advance(TransactionExecution transaction, Phase phase) {
        if (anyOpen) {
            synchronized (this) {
                open.computeIfPresent(transaction, (key, state) -> new State(state.number(), state.locks(), phase));
            }
        }
    }

    /** A call has its lock. Returns the number of transactions that began earlier. */
    long callBegun(boolean asynchronous) {
        if (asynchronous) {
            asynchronousCalls.incrementAndGet();
        }
        return count;
    }

    void callEnded(boolean asynchronous) {
        if (asynchronous) {
            asynchronousCalls.decrementAndGet();
        }
    }

    /** Runs {@code now} on this thread if no transaction needs the lock, or else {@code later}, which must not block. */
    void afterTransactionsOf(AnnotatedLock lock, Runnable now, Runnable later) {
        long last = count;
        if (anyOpen && isNeeded(lock, last, Duration.ZERO)) {
            poll(lock, last, POLL, later);
        } else {
            now.run();
        }
    }

    private void poll(AnnotatedLock lock, long last, Duration waited, Runnable task) {
        afterPause.execute(() -> {
            if (isNeeded(lock, last, waited)) {
                poll(lock, last, waited.plus(POLL), task);
            } else {
                task.run();
            }
        });
    }

    private synchronized boolean isNeeded(AnnotatedLock lock, long last, Duration waited) {
        boolean ownIsLeft = false;
        for (Map.Entry<TransactionExecution, State> entry : open.entrySet()) {
            State state = entry.getValue();
            boolean own = state.locks().contains(lock);
            boolean maybeOwn =
                    lock.isAbandoned() && state.number() > lock.transactionsBefore() && state.number() <= last;
            TransactionExecution transaction = entry.getKey();
            if (!(own || maybeOwn) || transaction == null || transaction.isCompleted()) {
                continue;
            }
            boolean mayCommit = lock.isAbandoned() && state.phase() == Phase.ACTIVE;
            if (state.phase() == Phase.COMMITTING || (mayCommit && waited.compareTo(own ? OWN_MAX : OTHER_MAX) < 0)) {
                return true;
            }
            ownIsLeft |= own && mayCommit;
        }
        if (ownIsLeft) {
            logger.warn(
                    ("Lock '%s' is released although a transaction that began under it is still open %d s after the call was"
                                    + " cancelled. A later commit is not protected. Set a shorter transaction timeout.")
                            .formatted(lock.handle().key(), OWN_MAX.toSeconds()));
        }
        return false;
    }

    private enum Phase {
        /** A reactive transaction that is cancelled in this phase never runs. */
        CONNECTING,
        ACTIVE,
        COMMITTING
    }

    private record State(long number, List<AnnotatedLock> locks, Phase phase) {}
}
