package io.distlock.lock.autoconfigure.endpoint;

import io.distlock.concurrent.Waits;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.autoconfigure.LockEngines;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockPage;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.spring.ConfigurationException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;

/**
 * Looks locks up for operators. Thread-safe.
 *
 * @param readOnly what a release by force needs; null where it is allowed
 */
record LockQueries(
        LockEngines engines,
        DistlockProperties properties,
        GrantHistory history,
        ProcessRoles roles,
        @Nullable String readOnly) {

    private static final int ANSWER_SECONDS_MAX = 10;

    /** Lists what this process holds and waits for. The report is partial if there are more locks than the limit. */
    LockReport local(Optional<String> store, int limit, LockFilter filter) {
        String process = engines.process();
        List<LockReport.Lock> locks = localLocks(store, filter);
        return new LockReport(
                locks.stream().limit(limit).toList(),
                null,
                locks.size() > limit ? true : null,
                null,
                process,
                stores(),
                roles.leaders(),
                roles.jobs(process),
                null,
                readOnly);
    }

    /**
     * What this process had last.
     *
     * @param path of a single lock, as listings show it
     */
    LockReport recent(Optional<String> store, Optional<String> path, int limit) {
        return LockReport.ofHistory(
                engines.process(),
                history.entries().stream()
                        .filter(entry -> store.isEmpty() || store.get().equals(entry.store()))
                        .map(LockReport.Recent::of)
                        .filter(lock -> path.isEmpty() || path.get().equals(lock.path()))
                        .limit(limit)
                        .toList());
    }

    /** What all processes hold. */
    LockReport cluster(String store, Optional<String> cursor, int limit, LockFilter filter) {
        String name = nameOf(store);
        Function<LockRecord, LockReport.Lock> describe = describing(name, null);
        LockPage page = look(name, listed -> {
            if (!listed.capabilities().contains(LockCapability.LISTING)) {
                throw invalid("Lock store '%s' cannot list its locks".formatted(name), null);
            }
            LockScan scan =
                    new LockScan((from, size) -> answer(name, call(() -> listed.list(from, size))), System::nanoTime);
            return scan.find(cursor, limit, taken -> filter.matches(describe.apply(taken)));
        });
        return LockReport.ofCluster(
                engines.process(),
                page.locks().stream().map(describe).toList(),
                page.nextCursor().orElse(null),
                cursor.isEmpty() && page.nextCursor().isPresent() ? localLocks(Optional.of(name), filter) : null,
                readOnly);
    }

    /**
     * Finds a held lock. The path starts with its name. The key is the rest of the path or the parameter, either as listed, which takes
     * precedence, or as plain text.
     */
    Optional<LockReport.Lock> find(Optional<String> store, String[] path, @Nullable String keyParameter) {
        if (path.length == 0) {
            throw invalid("The path must start with a lock name", null);
        }
        if (keyParameter != null && path.length > 1) {
            throw invalid("Specify the key either in the path or as the key parameter, not both", null);
        }
        String name = path[0];
        String key = keyParameter != null ? keyParameter : String.join("/", Arrays.copyOfRange(path, 1, path.length));
        String storeName =
                nameOf(store.orElseGet(() -> properties.settings(name).store().orElse("")));
        Set<LockKey> candidates = keys(name, key);
        return look(storeName, asked -> {
            for (LockKey candidate : candidates) {
                Optional<LockRecord> taken = answer(storeName, asked.inspect(candidate));
                if (taken.isPresent()) {
                    return taken.map(describing(storeName, readOnly));
                }
            }
            return Optional.empty();
        });
    }

    /** Ends the grant with this token. The token of a call that has handed the lock to another one in this process no longer matches. */
    ReleaseOutcome forceRelease(LockReport.Lock lock, long token) {
        if (lock.heldHere() != null
                && !Objects.equals(lock.token(), token)
                && !Objects.equals(lock.lastToken(), token)) {
            return ReleaseOutcome.NOT_HELD;
        }
        long ofGrant = lock.heldHere() != null ? Objects.requireNonNull(lock.lastToken()) : token;
        return look(lock.store(), asked -> answer(lock.store(), asked.forceRelease(lock.lockKey(), ofGrant)));
    }

    /** Describes the records of a store, with what this process knows about them now. */
    private Function<LockRecord, LockReport.Lock> describing(String store, @Nullable String readOnly) {
        Map<LockKey, LockReport.Lock> local = localLocks(Optional.of(store), new LockFilter(null)).stream()
                .collect(Collectors.toMap(
                        LockReport.Lock::lockKey, lock -> lock, (one, other) -> one.heldHere() != null ? one : other));
        return taken -> {
            LockReport.Lock stored = LockReport.Lock.of(store, taken, readOnly);
            LockReport.Lock known = local.get(taken.key());
            return known == null ? stored : stored.with(known);
        };
    }

    private List<LockReport.Lock> localLocks(Optional<String> store, LockFilter filter) {
        return engines.started().entrySet().stream()
                .filter(started -> store.isEmpty() || store.get().equals(started.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .flatMap(started -> started.getValue().locks().stream()
                        .map(lock -> LockReport.Lock.of(started.getKey(), engines.process(), lock)))
                .filter(filter::matches)
                .toList();
    }

    /** Those whose locks were asked for, and the default one if the application may do so. */
    private List<String> stores() {
        Set<String> stores = new TreeSet<>(engines.started().keySet());
        try {
            String usual = engines.nameOf("");
            if (engines.isNamed(usual)) {
                stores.add(usual);
            }
        } catch (ConfigurationException e) {
            // the application has several, and names one for each lock
        }
        return List.copyOf(stores);
    }

    private static Set<LockKey> keys(String name, String text) {
        Set<LockKey> keys = new LinkedHashSet<>();
        try {
            keys.add(new LockKey(name, text));
        } catch (IllegalArgumentException e) {
            // not an encoded key
        }
        if (!text.isEmpty()) {
            try {
                keys.add(LockKey.of(name, text));
                List<String> parts = List.of(text.split(":", -1));
                if (!parts.contains("")) { // a listed key that was pasted into a URL arrives decoded
                    keys.add(LockKey.of(name, parts.toArray()));
                }
            } catch (IllegalArgumentException e) {
                throw invalid(String.valueOf(e.getMessage()), e);
            }
        }
        if (keys.isEmpty()) {
            throw invalid("Lock name must match [a-z0-9-]+", null);
        }
        return keys;
    }

    /** Only at stores that the application has something to do with. */
    private <T> T look(String store, Function<LockStore, T> question) {
        if (!engines.isNamed(store)) {
            throw invalid("This application does not use lock store '%s'".formatted(store), null);
        }
        try {
            return engines.look(store, question);
        } catch (ConfigurationException e) {
            throw invalid(String.valueOf(e.getMessage()), e);
        }
    }

    private String nameOf(String store) {
        try {
            return engines.nameOf(store);
        } catch (ConfigurationException e) {
            throw invalid(String.valueOf(e.getMessage()), e);
        }
    }

    private static CompletionStage<LockPage> call(Supplier<CompletionStage<LockPage>> listing) {
        try {
            return listing.get();
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()), e);
        }
    }

    private static <T> T answer(String store, CompletionStage<T> stage) {
        try {
            return Waits.get(stage, Duration.ofSeconds(ANSWER_SECONDS_MAX));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LockStoreException("Interrupted while querying lock store '%s'".formatted(store), e);
        } catch (ExecutionException e) {
            throw new LockStoreException("Lock store '%s' did not respond: %s".formatted(store, e.getCause()), e);
        } catch (TimeoutException e) {
            throw new LockStoreException(
                    "Lock store '%s' did not respond within %d s".formatted(store, ANSWER_SECONDS_MAX), e);
        }
    }

    private static InvalidEndpointRequestException invalid(String problem, @Nullable Throwable cause) {
        return cause == null
                ? new InvalidEndpointRequestException(problem, problem)
                : new InvalidEndpointRequestException(problem, problem, cause);
    }
}
