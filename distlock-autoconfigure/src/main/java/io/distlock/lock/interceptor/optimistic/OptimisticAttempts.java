package io.distlock.lock.interceptor.optimistic;

import io.distlock.lock.LockKey;
import io.distlock.lock.VersionManager;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The attempts that the commits of each thread concern now: those of its running calls, and of its transactions that are not suspended. Thread-safe. */
public final class OptimisticAttempts {

    /** Both are null instead of empty, because every transaction of the application reads them. */
    private final ThreadLocal<@Nullable Set<OptimisticAttempt>> running = new ThreadLocal<>();

    private final ThreadLocal<@Nullable Set<OfTransaction>> transactions = new ThreadLocal<>();

    /** Whether an attempt for this resource is under way here, which covers calls inside it. */
    boolean cover(VersionManager manager, LockKey key) {
        return Stream.concat(of(running).stream(), of(transactions).stream().flatMap(each -> each.of(key)))
                .anyMatch(attempt -> attempt.isOf(manager, key));
    }

    public boolean areUnderWay() {
        return running.get() != null || transactions.get() != null;
    }

    void add(OptimisticAttempt attempt) {
        add(running, attempt);
    }

    void remove(OptimisticAttempt attempt) {
        remove(running, attempt);
    }

    public void transactionBegun() {
        of(running).forEach(OptimisticAttempt::transactionBegun);
    }

    public void forEach(Consumer<OptimisticAttempt> action) {
        if (areUnderWay()) {
            Set<OptimisticAttempt> all = new LinkedHashSet<>(of(running));
            of(transactions).forEach(each -> each.byKey.values().forEach(all::addAll));
            all.forEach(action);
        }
    }

    private static <T> Set<T> of(ThreadLocal<@Nullable Set<T>> local) {
        return Objects.requireNonNullElse(local.get(), Set.of());
    }

    private static <T> void add(ThreadLocal<@Nullable Set<T>> local, T element) {
        Set<T> elements = Objects.requireNonNullElseGet(local.get(), LinkedHashSet::new);
        elements.add(element);
        local.set(elements);
    }

    private static <T> void remove(ThreadLocal<@Nullable Set<T>> local, T element) {
        Set<T> elements = local.get();
        if (elements != null && elements.remove(element) && elements.isEmpty()) {
            local.remove();
        }
    }

    /** The attempts of the calls that have joined one transaction, and last until it ends. Confined to one thread at a time. */
    final class OfTransaction {

        private final Map<LockKey, List<OptimisticAttempt>> byKey = new LinkedHashMap<>();

        void join(LockKey key, OptimisticAttempt attempt) {
            byKey.computeIfAbsent(key, any -> new ArrayList<>(1)).add(attempt);
            resume();
        }

        /** The commits of another transaction concern only the calls that are still running. */
        void suspend() {
            remove(transactions, this);
        }

        void resume() {
            add(transactions, this);
        }

        /** @param isKnown false if it is unknown how the transaction ended */
        void end(boolean isKnown) {
            suspend();
            for (OptimisticAttempt attempt :
                    byKey.values().stream().flatMap(List::stream).toList()) {
                remove(attempt);
                if (isKnown) {
                    attempt.afterCommit(); // the listener is notified later than this
                } else {
                    attempt.outcomeUnknown();
                }
                attempt.end();
            }
        }

        private Stream<OptimisticAttempt> of(LockKey key) {
            return byKey.getOrDefault(key, List.of()).stream();
        }
    }
}
