package io.distlock.txn.engine;

import io.distlock.diagnostics.Printable;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.conflict.Failure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/** What explains a transaction or an incoming call to an operator. It never affects the outcome. Thread-safe. */
public final class TransactionDetails {

    /** The MDC keys of Micrometer Tracing and of the OpenTelemetry agent. Both are also set for traces that are not sampled. */
    private static final List<String> TRACE_KEYS = List.of("traceId", "trace_id");

    private static final int TEXT_LENGTH_MAX = 200;

    private record DoomingCall(Failure failure, Throwable cause) {}

    private final Map<String, String> requests = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable DoomingCall> doomingCall = new AtomicReference<>();
    private final AtomicReference<@Nullable String> businessKey = new AtomicReference<>();
    private volatile @Nullable Outcome reported;
    private volatile @Nullable String traceId;
    private volatile @Nullable String localDatabase;
    private volatile @Nullable Throwable exception;
    private volatile @Nullable Failure lastCall;
    private volatile @Nullable String exceededLimit;
    private volatile boolean isPlainRollback;
    private volatile boolean isUnconfirmed;
    private volatile boolean isStandby;

    /** Returns the details of a transaction; empty ones if it keeps none. */
    public static TransactionDetails of(Transaction transaction) {
        return transaction instanceof AdoptingTransaction adopting ? adopting.details() : new TransactionDetails();
    }

    /** Replaces a null cause, which callers outside null-marked code can pass. */
    static Throwable orUnexplained(@Nullable Throwable rollbackCause) {
        return rollbackCause != null
                ? rollbackCause
                : new TransactionRolledBackException("It was marked as rollback-only without a cause");
    }

    /** The first key is kept. */
    public void setBusinessKey(String key) {
        businessKey.compareAndSet(null, key);
    }

    /** Escaped and shortened. */
    public Optional<String> businessKey() {
        return Optional.ofNullable(businessKey.get()).map(key -> Printable.of(key, TEXT_LENGTH_MAX));
    }

    /** Takes the trace ID of this thread, unless there is one already. */
    public void captureTraceId() {
        for (String key : TRACE_KEYS) {
            String value = traceId == null ? MDC.get(key) : null;
            if (value != null && !value.isEmpty()) {
                traceId = value;
            }
        }
    }

    public Optional<String> traceId() {
        return Optional.ofNullable(traceId).map(Printable::of);
    }

    void setLocalDatabase(String name) {
        localDatabase = name;
    }

    /** The name of the {@link io.distlock.txn.spi.LocalBranch}. */
    public Optional<String> localDatabase() {
        return Optional.ofNullable(localDatabase);
    }

    /** Records the exception that ended the application's work. */
    public void setException(Throwable thrown) {
        exception = thrown;
    }

    public Optional<Throwable> exception() {
        return Optional.ofNullable(exception);
    }

    void setExceededLimit(String description) {
        exceededLimit = description;
    }

    /** Describes the timeout that has ended an incoming call, which can be shorter than that of its transaction. */
    public Optional<String> exceededLimit() {
        return Optional.ofNullable(exceededLimit);
    }

    /** Whether this is the exception with which a called service's vote has doomed the transaction. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isVote(Throwable failure) {
        DoomingCall dooming = doomingCall.get();
        return dooming != null && dooming.cause() == failure && failure instanceof TransactionRolledBackException;
    }

    /** Records that an ordinary {@code @Transactional} method asked for the rollback, under JTA. */
    public void markPlainRollback() {
        isPlainRollback = true;
    }

    public boolean isPlainRollback() {
        return isPlainRollback;
    }

    void setStandby(boolean standby) {
        isStandby = standby;
    }

    /** See {@link TransactionEngine#beginStandby}. */
    public boolean isStandby() {
        return isStandby;
    }

    void markUnconfirmed() {
        isUnconfirmed = true;
    }

    public boolean isUnconfirmed() {
        return isUnconfirmed;
    }

    /** The application continues with another call, so it has handled any earlier error response. */
    public void callStarted(BranchId call, String request) {
        requests.put(call.branch(), request);
        lastCall = null;
    }

    /** Describes the request of the call with this branch number. */
    public Optional<String> request(String call) {
        return Optional.ofNullable(requests.get(call)).map(request -> Printable.of(request, TEXT_LENGTH_MAX));
    }

    /** Records an error response that still lets the transaction commit. */
    public void callFailed(Failure failure) {
        lastCall = failure;
    }

    /** Records a call that fails its branch with this cause. */
    public void callFailed(Failure failure, Throwable cause) {
        lastCall = failure;
        doomingCall.compareAndSet(null, new DoomingCall(failure, cause));
    }

    /** Returns the call that caused the rollback or, if only the application asked for it, the last call if that one failed. */
    @SuppressWarnings("ReferenceEquality")
    public Optional<Failure> failedCall(Optional<Throwable> rollbackCause) {
        DoomingCall dooming = doomingCall.get();
        if (dooming != null && rollbackCause.orElse(null) == dooming.cause()) {
            return Optional.of(dooming.failure());
        }
        return rollbackCause.isEmpty() || exception != null ? Optional.ofNullable(lastCall) : Optional.empty();
    }

    /** The latest outcome that the history has seen. */
    public Optional<Outcome> reported() {
        return Optional.ofNullable(reported);
    }

    public void setReported(Outcome outcome) {
        reported = outcome;
    }
}
