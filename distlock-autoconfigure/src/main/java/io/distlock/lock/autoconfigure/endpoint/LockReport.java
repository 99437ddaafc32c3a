package io.distlock.lock.autoconfigure.endpoint;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.google.gson.annotations.JsonAdapter;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.engine.LocalLock;
import io.distlock.lock.spi.LockRecord;
import io.distlock.spring.GsonEndpointSerializer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * Locks as the endpoint shows them. The random part of their owners, with which locks are released, is not among it.
 *
 * @param nextCursor where to go on, null at the end
 * @param partial whether there may be more locks than those listed; null in a complete report on this process
 * @param localLocks what this process holds and waits for; only on the first page of a partial listing, which may lack them
 * @param process who answers, as holders say of themselves
 * @param stores that this process uses; only in the report on this process, as the two that follow
 * @param leaders electors of this process
 * @param jobs scheduled methods of this process that run under a lock
 * @param recent what this process had last; only where it is asked for
 * @param readOnly what a release by force needs; null where it is allowed
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonAdapter(GsonEndpointSerializer.class)
record LockReport(
        List<Lock> locks,
        @Nullable String nextCursor,
        @Nullable Boolean partial,
        @Nullable List<Lock> localLocks,
        String process,
        @Nullable List<String> stores,
        @Nullable List<Leader> leaders,
        @Nullable List<Job> jobs,
        @Nullable List<Recent> recent,
        @Nullable String readOnly)
        implements OperationResponseBody {

    static LockReport ofCluster(
            String process,
            List<Lock> locks,
            @Nullable String nextCursor,
            @Nullable List<Lock> localLocks,
            @Nullable String readOnly) {
        return new LockReport(
                locks, nextCursor, nextCursor != null, localLocks, process, null, null, null, null, readOnly);
    }

    static LockReport ofHistory(String process, List<Recent> recent) {
        return new LockReport(List.of(), null, null, null, process, null, null, null, recent, null);
    }

    /**
     * An elector of this process.
     *
     * @param path where this endpoint shows the lock to lead by, and so who leads, below its own address
     * @param store of that lock; null if its name decides
     * @param leading whether this process leads
     * @param token of its term
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Leader(String name, String path, @Nullable String store, boolean leading, @Nullable Long token) {}

    /**
     * A scheduled method that runs under a lock.
     *
     * @param lock name of the lock
     * @param path where this endpoint shows the lock; null as long as its key is not known
     * @param last the last run of all processes, as far as this one knows; null if it knows of none
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Job(String method, String lock, @Nullable String path, @Nullable Run last) {}

    /**
     * A run of a job.
     *
     * @param process where it was, as holders say of themselves
     * @param token fencing token, the smallest of the grant
     * @param held how long; null as long as it runs, and for one in another process
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Run(String process, Instant since, long token, @Nullable Duration held) {

        static Run of(String process, GrantHistory.Grant own) {
            Grant grant = Grant.of(own);
            return new Run(process, grant.since(), grant.token(), grant.held());
        }

        static Run of(LockRecord taken) {
            return new Run(Lock.processOf(taken.holder()), taken.since(), taken.firstToken(), null);
        }
    }

    /**
     * A lock that this process had.
     *
     * @param grants the last ones, the newest at the end
     */
    record Recent(String store, String name, String key, String path, List<Grant> grants) {

        static Recent of(GrantHistory.Entry entry) {
            return new Recent(
                    entry.store(),
                    entry.key().name(),
                    entry.key().encodedKey(),
                    Lock.path(entry.key()),
                    entry.grants().stream().map(Grant::of).toList());
        }
    }

    /**
     * A grant that this process had.
     *
     * @param held how long, null as long as it holds
     * @param lost whether it ended without a release
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Grant(Instant since, long token, @Nullable Duration held, boolean lost) {

        static Grant of(GrantHistory.Grant grant) {
            return new Grant(
                    grant.since().truncatedTo(ChronoUnit.MILLIS),
                    grant.token(),
                    grant.held()
                            .map(held -> held.truncatedTo(ChronoUnit.MILLIS))
                            .orElse(null),
                    grant.isLost());
        }
    }

    /**
     * One lock.
     *
     * @param key encoded key, empty for a family with one lock
     * @param path where this endpoint shows the lock, below its own address
     * @param state in this process: free, acquiring, held, kept, handing-over; of a store: held
     * @param mode exclusive, read or write in this process; of a store only whether it is shared: read or exclusive
     * @param holder who holds it, as the holder said of itself
     * @param host host in it
     * @param thread thread that acquired it
     * @param since when the grant began
     * @param token fencing token, the smallest of the grant
     * @param lastToken the largest token of the grant that this process may hand out; only of a store
     * @param leaseLeft what is left of the lease
     * @param holders calls of this process, or processes, that hold it; more than one only where they read
     * @param waiters calls that wait in this process, or processes that wait in the store
     * @param localWaiters calls that wait in this process; only of a store, and null without any
     * @param longestWait how long the first of the calls in this process has waited; null without any
     * @param heldHere true if a call of this process holds it exclusively, so that thread, since and token describe that call. The record of a
     *     store describes only the first of the calls to which its process has handed the lock
     * @param readOnly what a release by force needs; null in lists, and where it is allowed
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @JsonAdapter(GsonEndpointSerializer.class)
    record Lock(
            String store,
            String name,
            String key,
            String path,
            String state,
            String mode,
            @Nullable String holder,
            @Nullable String host,
            @Nullable String thread,
            @Nullable Instant since,
            @Nullable Long token,
            @Nullable Long lastToken,
            @Nullable Duration leaseLeft,
            long holders,
            long waiters,
            @Nullable Integer localWaiters,
            @Nullable Duration longestWait,
            @Nullable Boolean heldHere,
            @Nullable String readOnly)
            implements OperationResponseBody {

        static Lock of(String store, String process, LocalLock lock) {
            Optional<LocalLock.Holder> holder = lock.holder();
            return new Lock(
                    store,
                    lock.key().name(),
                    lock.key().encodedKey(),
                    path(lock.key()),
                    lock.state().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                    lock.mode().name().toLowerCase(Locale.ROOT),
                    holder.map(held -> process + " " + held.thread()).orElse(null),
                    holder.map(held -> hostOf(process)).orElse(null),
                    holder.map(LocalLock.Holder::thread).orElse(null),
                    holder.map(LocalLock.Holder::since)
                            .map(since -> since.truncatedTo(ChronoUnit.MILLIS))
                            .orElse(null),
                    holder.map(LocalLock.Holder::fencingToken).orElse(null),
                    null,
                    holder.map(LocalLock.Holder::leaseLeft)
                            .map(left -> left.truncatedTo(ChronoUnit.MILLIS))
                            .orElse(null),
                    lock.holders(),
                    lock.waiters(),
                    null,
                    lock.waiters() > 0 ? lock.longestWait().truncatedTo(ChronoUnit.MILLIS) : null,
                    holder.isPresent() && lock.mode() != LockMode.READ ? true : null,
                    null);
        }

        static Lock of(String store, LockRecord taken, @Nullable String readOnly) {
            LockKey key = taken.key();
            String process = processOf(taken.holder());
            return new Lock(
                    store,
                    key.name(),
                    key.encodedKey(),
                    path(key),
                    "held",
                    taken.shared() ? "read" : "exclusive",
                    taken.holder(),
                    hostOf(process),
                    process.equals(taken.holder()) ? null : taken.holder().substring(process.length() + 1),
                    taken.since(),
                    taken.firstToken(),
                    taken.lastToken(),
                    taken.leaseLeft(),
                    taken.holders(),
                    taken.waitingProcesses(),
                    null,
                    null,
                    null,
                    readOnly);
        }

        /** Adds what this process knows to the record of a store. Tokens show whether both describe the same grant. */
        Lock with(Lock local) {
            boolean isHeldHere = local.heldHere() != null
                    && local.token() != null
                    && token != null
                    && lastToken != null
                    && local.token() >= token
                    && local.token() <= lastToken;
            Lock current = isHeldHere ? local : this;
            return new Lock(
                    store,
                    name,
                    key,
                    path,
                    state,
                    mode,
                    current.holder(),
                    current.host(),
                    current.thread(),
                    current.since(),
                    current.token(),
                    lastToken,
                    leaseLeft,
                    holders,
                    waiters,
                    local.waiters() > 0 ? (int) local.waiters() : null,
                    local.longestWait(),
                    current.heldHere(),
                    readOnly);
        }

        /** A holder without its thread. */
        private static String processOf(String holder) {
            int space = holder.indexOf(' ');
            return space < 0 ? holder : holder.substring(0, space);
        }

        /** Encoded once more, as servers decode a path, and refuse one with an encoded slash. */
        static String path(LockKey key) {
            return key.encodedKey().isEmpty()
                    ? key.name()
                    : key.name() + "/" + key.encodedKey().replace("%", "%25");
        }

        LockKey lockKey() {
            return new LockKey(name, key);
        }

        /** Middle of {@code application@host:pid}, null for a holder that says something else of itself. */
        private static @Nullable String hostOf(String process) {
            int at = process.lastIndexOf('@');
            int colon = process.lastIndexOf(':');
            return at >= 0 && colon > at ? process.substring(at + 1, colon) : null;
        }
    }
}
