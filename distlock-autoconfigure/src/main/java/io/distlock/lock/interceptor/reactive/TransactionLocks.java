package io.distlock.lock.interceptor.reactive;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.interceptor.call.ContextSwitch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The locks that one transaction keeps for its subscriptions. Concurrent calls for one key reenter such a lock one at a time. A call that
 * cannot reenter waits in the lock manager as usual, which limits the wait, and repeats its request when its turn comes. Thread-safe: all
 * state, including that of the turns, is guarded by this.
 */
final class TransactionLocks {

    private LockContext kept = LockContext.empty();

    /** Kept locks whose acquiring call is still running. */
    private final Set<LockHandle> running = new HashSet<>();

    private final Map<LockKey, Turn> users = new HashMap<>();
    private final Map<LockKey, Set<Turn>> waiting = new HashMap<>();

    /** Begins a call, whose caller holds the given locks. */
    Turn turn(LockRequest request, LockContext caller) {
        return new Turn(request.keys(), request.mode() != LockMode.READ, caller);
    }

    synchronized void remove(LockHandle handle) {
        kept = kept.without(handle);
    }

    /** The kept locks that no call is using. */
    synchronized List<LockHandle> idle() {
        return kept.handles().stream()
                .filter(handle ->
                        !running.contains(handle) && handle.keys().stream().noneMatch(users::containsKey))
                .toList();
    }

    /**
     * The context in which a call requests its lock.
     *
     * @param outdated completes when the call should cancel that request and ask for another offer
     */
    record Offer(LockContext locks, CompletableFuture<Boolean> outdated) {}

    /** One call in the transaction. */
    final class Turn {

        private final List<LockKey> keys;
        private final boolean exclusive;
        private final LockContext caller;

        private @Nullable CompletableFuture<Boolean> outdated;
        private @Nullable LockHandle acquired;
        private volatile boolean emitted;
        private boolean ended;

        private Turn(List<LockKey> keys, boolean exclusive, LockContext caller) {
            this.keys = keys;
            this.exclusive = exclusive;
            this.caller = caller;
        }

        Offer offer() {
            synchronized (TransactionLocks.this) {
                LockContext locks = ContextSwitch.merge(caller, kept);
                if (ended || isBlocked()) {
                    for (LockKey key : keys) {
                        for (LockHandle handle : kept.handles(key)) {
                            locks = isOwn(handle, key) ? locks : locks.without(handle);
                        }
                    }
                } else {
                    claim();
                }
                if (!ended) {
                    keys.forEach(key -> waiting.computeIfAbsent(key, absent -> new LinkedHashSet<>())
                            .add(this));
                }
                outdated = new CompletableFuture<>();
                return new Offer(locks, outdated);
            }
        }

        /** The call has its lock. */
        void granted() {
            synchronized (TransactionLocks.this) {
                stopWaiting();
            }
        }

        /** The transaction keeps the lock that this call has acquired. */
        void keep(LockHandle handle) {
            synchronized (TransactionLocks.this) {
                kept = kept.with(handle);
                if (!ended) {
                    acquired = handle;
                    running.add(handle);
                    claim();
                }
            }
        }

        /** The call has emitted an element. Calls that begin later may be processing it, so they must not wait for its end. */
        void emitted() {
            emitted = true;
        }

        /** Passes the locks on to the next calls. Idempotent. */
        void end() {
            List<CompletableFuture<Boolean>> next = new ArrayList<>();
            synchronized (TransactionLocks.this) {
                ended = true;
                stopWaiting();
                running.remove(acquired);
                keys.forEach(key -> users.remove(key, this));
                keys.forEach(key -> passOn(key, next));
            }
            next.forEach(offer -> offer.complete(true));
        }

        private void passOn(LockKey key, List<CompletableFuture<Boolean>> next) {
            for (Turn turn : waiting.getOrDefault(key, Set.of())) {
                if (users.containsKey(key) || kept.handles(key).isEmpty()) {
                    return;
                }
                if (turn.outdated != null && !turn.isBlocked()) {
                    turn.claim();
                    next.add(turn.outdated);
                }
            }
        }

        /** Whether another call uses one of the keys, and this call is no part of it. */
        private boolean isBlocked() {
            boolean firstOffer = outdated == null;
            return keys.stream().anyMatch(key -> {
                Turn user = users.get(key);
                return user != null
                        && !user.equals(this)
                        && !(firstOffer && user.emitted)
                        && caller.handles(key).stream().noneMatch(handle -> isOwn(handle, key));
            });
        }

        /** Whether the caller holds it through an enclosing call, and not merely through the transaction. */
        private boolean isOwn(LockHandle handle, LockKey key) {
            return caller.handles(key).contains(handle)
                    && (running.contains(handle) || !kept.handles(key).contains(handle));
        }

        private void claim() {
            if (exclusive) {
                keys.stream().filter(key -> !kept.handles(key).isEmpty()).forEach(key -> users.putIfAbsent(key, this));
            }
        }

        private void stopWaiting() {
            for (LockKey key : keys) {
                Set<Turn> turns = waiting.get(key);
                if (turns != null && turns.remove(this) && turns.isEmpty()) {
                    waiting.remove(key);
                }
            }
        }
    }
}
