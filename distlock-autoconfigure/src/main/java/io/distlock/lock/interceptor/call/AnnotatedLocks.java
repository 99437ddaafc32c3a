package io.distlock.lock.interceptor.call;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.engine.HoldLimit;
import io.distlock.lock.interceptor.operation.LockOperation;
import io.distlock.spring.proxy.Findings;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/** The locks that annotated calls of this application hold now, each from its grant to its release. Thread-safe. */
public final class AnnotatedLocks {

    private static final Log logger = LogFactory.getLog(AnnotatedLocks.class);

    private final Map<LockHandle, AnnotatedLock> byHandle = new ConcurrentHashMap<>();
    private final OpenTransactions transactions = new OpenTransactions();
    private final KeptHandles kept = new KeptHandles(this);
    private final OpenHandles open = new OpenHandles(kept, this::holdsExclusively);
    private final UnfinishedStages stages = new UnfinishedStages(this);

    @SuppressWarnings("ThreadLocalUsage") // each application has its own
    private final ThreadLocal<@Nullable RetainedLocks> retained = new ThreadLocal<>();

    /**
     * To be called in the caller's lock context, and ended with {@link AnnotatedLock#release()} or {@link AnnotatedLock#releaseAsync()}.
     *
     * @param extendsOuter whether a reentered lock must last as long as this one, whoever has acquired it
     */
    public AnnotatedLock add(LockManager manager, LockHandle handle, LockOperation operation, boolean extendsOuter) {
        if (extendsOuter) {
            HoldLimit.extend(handle);
        }
        LockContext context = LockContext.current();
        List<AnnotatedLock> outers = handle.keys().stream()
                .flatMap(key -> context.handles(key).stream())
                .map(byHandle::get)
                .filter(outer -> outer != null && outer.isOf(manager))
                .distinct()
                .toList();
        AnnotatedLock lock =
                new AnnotatedLock(new AnnotatedLock.Call(manager, operation, extendsOuter), handle, outers, this);
        byHandle.put(handle, lock);
        if (!lock.failsWhenLost()) {
            String method = Findings.describe(operation.method());
            handle.onLost(lost -> logger.warn("Lock '%s' was lost while %s worked".formatted(lost.key(), method)));
        }
        return lock;
    }

    /** Whether the handle belongs to a call whose method is running on its thread. */
    public boolean isRunning(LockHandle handle) {
        AnnotatedLock lock = byHandle.get(handle);
        return lock != null && lock.isRunning();
    }

    public boolean isEmpty() {
        return byHandle.isEmpty();
    }

    boolean contains(LockHandle handle) {
        return byHandle.containsKey(handle);
    }

    public KeptHandles kept() {
        return kept;
    }

    public OpenHandles open() {
        return open;
    }

    public UnfinishedStages stages() {
        return stages;
    }

    public void remove(AnnotatedLock lock) {
        byHandle.remove(lock.handle());
        transactions.callEnded(lock.isAsynchronous());
    }

    public OpenTransactions transactions() {
        return transactions;
    }

    /**
     * Lets the active transaction keep the lock of a blocking call on this thread, which is about to run.
     *
     * @return false if there is no transaction
     */
    public boolean retain(AnnotatedLock lock, LockContext.Scope scope, AfterTransaction transaction) {
        RetainedLocks locks = Objects.requireNonNullElseGet(retained.get(), RetainedLocks::new);
        Runnable leave = () -> {
            if (locks.remove(lock) && locks.equals(retained.get())) {
                retained.remove();
            }
            scope.close();
        };
        boolean isKept = transaction.register(lock, leave, lock::releaseAfterCompletions);
        if (isKept && !lock.hasMissedOuter()) {
            locks.add(lock);
            retained.set(locks);
        }
        return isKept;
    }

    /** The locks of annotated calls in that context. */
    public List<AnnotatedLock> in(LockContext context) {
        return isEmpty() ? List.of() : of(context.handles());
    }

    /** The locks of this thread's annotated calls, and the handles that cover its transactions. */
    public List<AnnotatedLock> onThread() {
        return withKept(in(LockContext.current()));
    }

    /** As {@link #onThread}, without the {@linkplain RetainedLocks idle} ones. */
    public List<AnnotatedLock> exceptIdle() {
        return withKept(isEmpty() ? List.of() : of(handlesExceptIdle()));
    }

    /** As {@link #onThread}, but may omit idle locks that are not lost, and have no maximum hold time that the commit suspends. */
    public List<AnnotatedLock> toCheck(boolean suspendsHoldLimits) {
        List<AnnotatedLock> others = exceptIdle();
        RetainedLocks locks = withIdle();
        return locks != null && locks.needVisit(suspendsHoldLimits) ? onThread() : others;
    }

    List<LockHandle> handlesExceptIdle() {
        RetainedLocks locks = retained.get();
        return locks == null ? LockContext.current().handles() : locks.others();
    }

    /** Null unless the last call of {@link #exceptIdle} on this thread has omitted a lock. */
    @Nullable
    RetainedLocks withIdle() {
        RetainedLocks locks = isEmpty() ? null : retained.get();
        return locks != null && locks.hasIdle() ? locks : null;
    }

    /** Whether {@link #onThread} may have one. */
    public boolean areOnThread() {
        return kept.arePresent() || !exceptIdle().isEmpty() || withIdle() != null;
    }

    /** Whether a call further out in that context holds the same lock, so that it ends not before this one. */
    public boolean isCovered(AnnotatedLock lock, LockContext context) {
        return context.handles(lock.handle().key()).stream()
                .map(byHandle::get)
                .anyMatch(outer -> outer != null && outer != lock && !outer.isReleased() && lock.isCoveredBy(outer));
    }

    /**
     * Exclusive handles of this thread whose loss is to fail a call, one for each lock, always in the same order.
     *
     * @param known an earlier context, whose handles are omitted
     */
    public List<LockHandle> exclusive(Predicate<LockKey> wanted, LockContext known) {
        Map<LockKey, LockHandle> byKey = new TreeMap<>(Comparator.comparing(LockKey::id));
        withKept(of(LockContext.current().handlesNotIn(known))).stream()
                .filter(lock -> lock.isExclusive() && lock.failsWhenLost())
                .map(AnnotatedLock::handle)
                .forEach(
                        handle -> handle.keys().stream().filter(wanted).forEach(key -> byKey.put(key, handle.of(key))));
        return List.copyOf(byKey.values());
    }

    /** Whether an exclusive call in this thread's context has a valid lock for the key. */
    private boolean holdsExclusively(LockKey key) {
        return of(LockContext.current().handles(key)).stream()
                .anyMatch(lock -> lock.isExclusive() && lock.handle().isValid());
    }

    private List<AnnotatedLock> of(List<LockHandle> handles) {
        return handles.stream()
                .map(byHandle::get)
                .filter(lock -> lock != null && !lock.isReleased())
                .toList();
    }

    private List<AnnotatedLock> withKept(List<AnnotatedLock> bound) {
        return kept.arePresent() ? Stream.concat(bound.stream(), kept.locks()).toList() : bound;
    }
}
