package io.distlock.lock.jdbc;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.rules.SlotRules;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.GiveUp;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockPage;
import io.distlock.lock.spi.LockRecord;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.LockStoreListener;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import io.distlock.lock.spi.VersionStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * Locks in a table of PostgreSQL, MySQL or MariaDB, or of H2 for tests. The scripts {@code io/distlock/lock/jdbc/schema-<database>.sql} create it.
 *
 * <p>Uses one connection at a time, however many callers there are; on PostgreSQL a second one while any of them waits. They must not be
 * those that callers hold: give a data source of its own, or a pool that has two left. Without a pool each step opens a
 * connection.
 *
 * <p>On a database server every write is one auto-committed statement, so a paused process keeps no row locked. A row that another session
 * has locked delays only its own key. Connections return to their pool with their original settings.
 *
 * <p>A grant is as durable as the database keeps commits. A standby that takes over without the last ones, or a copy that was put back, may
 * let a second holder in; it has the larger fencing token, as long as the clocks of the servers differ by less than the token margin, and the
 * first one is told with its next renewal at the latest.
 *
 * <p>Thread-safe; no method blocks.
 *
 * <pre>{@code
 * LockStore store = JdbcLockStore.create(dataSource, JdbcLockStoreOptions.defaults());
 * }</pre>
 */
public final class JdbcLockStore implements LockStore {

    private static final int RENEWAL_BATCH_MAX = 200;
    private static final int TOGETHER_MAX = 1000;
    private static final int PAGE_MAX = 1000;

    /** How long a live waiter normally needs to claim a lock that was offered to it. */
    private static final long CLAIM_MICROS = 20_000;

    private final RowRules rules;
    private final StepRunner steps;
    private final HintPoll hints;
    private final Sweeper sweeper;
    private final JdbcVersionStore versions;

    /** Creates a store whose offers last for the given time, which tests lengthen. */
    JdbcLockStore(DataSource dataSource, JdbcLockStoreOptions options, Duration offer) {
        this.rules = new RowRules(new KeySpace(options.keyPrefix()), options.tokenMargin(), offer);
        Connections connections = new Connections(dataSource, options.commandTimeout());
        this.steps = new StepRunner(connections, options);
        this.hints = new HintPoll(steps, rules, connections);
        this.sweeper = new Sweeper(steps, options.tokenMargin());
        this.versions = new JdbcVersionStore(steps, rules, sweeper);
        steps.onHints(hints::tell);
    }

    /**
     * A store in the database of the data source. Opens nothing yet.
     *
     * @param dataSource stays the caller's, who closes it after the store
     */
    public static JdbcLockStore create(DataSource dataSource, JdbcLockStoreOptions options) {
        return new JdbcLockStore(dataSource, options, SlotRules.OFFER);
    }

    @Override
    public String name() {
        return "jdbc";
    }

    @Override
    public Set<LockCapability> capabilities() {
        return Set.of(
                LockCapability.FAIR,
                LockCapability.HINTS,
                LockCapability.LISTING,
                LockCapability.SEVERAL_KEYS,
                LockCapability.READ_WRITE);
    }

    @Override
    public void listen(String process, LockStoreListener listener) {
        steps.nameDatabase();
        hints.listen(process, listener);
    }

    @Override
    public CompletionStage<AcquireResult> acquire(AcquireCommand command) {
        RowStep<AcquireResult> step =
                step("acquire", command.key(), (rules, slot, now) -> rules.acquire(slot, command, now));
        step.onBehalfOf(List.of(new RowStep.Party(command.key(), command.owner())));
        if (!command.shared()) {
            step.predictableIf((row, now) -> (row.owner() == null && row.claims() == null)
                    || row.belongsTo(command.owner(), now + RowCache.LAG_MAX_MICROS));
        }
        if (command.queue()) { // joining the queue now would make the next holder's write fail
            step.yieldingIf(
                    (row, now) -> row.isOfferToAnother(command.owner()) && now - row.sinceMicros() < CLAIM_MICROS);
        }
        return run(step).thenApply(result -> noted(command, result));
    }

    @Override
    public boolean takesTogether(List<LockKey> keys) {
        return keys.size() <= TOGETHER_MAX;
    }

    @Override
    public CompletionStage<List<AcquireResult>> acquireTogether(List<AcquireCommand> commands) {
        sweeper.wake();
        return steps.run(new RowStep<>(
                                "acquire of locks "
                                        + commands.stream()
                                                .map(AcquireCommand::key)
                                                .toList(),
                                commands.stream()
                                        .map(one -> rules.keySpace().lock(one.key()))
                                        .toList(),
                                rows -> acquire(rows, commands))
                        .onBehalfOf(commands.stream()
                                .map(one -> new RowStep.Party(one.key(), one.owner()))
                                .toList()))
                .thenApply(results -> {
                    for (int i = 0; i < results.size(); i++) {
                        noted(commands.get(i), results.get(i));
                    }
                    return results;
                });
    }

    private List<AcquireResult> acquire(Rows rows, List<AcquireCommand> commands) {
        List<AcquireResult> results = new ArrayList<>();
        for (AcquireCommand command : commands) {
            AcquireResult result =
                    rules.lock(rows, command.key(), (rules, slot, now) -> rules.acquire(slot, command, now));
            results.add(result);
            if (result instanceof AcquireResult.Busy) {
                break;
            }
        }
        return results;
    }

    private AcquireResult noted(AcquireCommand command, AcquireResult result) {
        if (result instanceof AcquireResult.Granted granted) {
            hints.holds(command.key(), command.owner(), granted.lease());
        } else if (result instanceof AcquireResult.Busy busy && command.queue()) {
            hints.waits(command.key(), command.owner(), busy.retryAfter());
        }
        return result;
    }

    @Override
    public CompletionStage<List<ReleaseOutcome>> releaseTogether(List<GiveUp> giveUps) {
        giveUps.forEach(one -> hints.forget(one.key(), one.owner()));
        sweeper.wake();
        List<CompletableFuture<ReleaseOutcome>> outcomes = steps.runAll(giveUps.stream()
                .map(one -> releaseStep(one.key(), one.owner(), one.keepFor()))
                .toList());
        return Stages.all(outcomes, outcome -> outcome);
    }

    @Override
    public CompletionStage<List<RenewalResult>> renew(List<Renewal> renewals) {
        if (renewals.size() > RENEWAL_BATCH_MAX) {
            throw new IllegalArgumentException(
                    "%d renewals in one step, at most %d are allowed".formatted(renewals.size(), RENEWAL_BATCH_MAX));
        }
        sweeper.wake();
        List<CompletableFuture<RenewalResult>> results = steps.runAll(renewals.stream()
                .map(renewal -> step("renewal", renewal.key(), (rules, slot, now) -> rules.renew(slot, renewal, now))
                        .onBehalfOf(List.of(new RowStep.Party(renewal.key(), renewal.owner()))))
                .toList());
        return RenewalResults.combine(
                renewals,
                IntStream.range(0, results.size())
                        .mapToObj(i -> results.get(i).thenApply(result -> noted(renewals.get(i), result)))
                        .toList());
    }

    private RenewalResult noted(Renewal renewal, RenewalResult result) {
        if (result.isLost()) {
            hints.forget(renewal.key(), renewal.owner());
        } else {
            hints.holds(renewal.key(), renewal.owner(), renewal.lease());
        }
        return result;
    }

    @Override
    public int renewalBatchMax() {
        return RENEWAL_BATCH_MAX;
    }

    @Override
    public CompletionStage<ReleaseOutcome> release(LockKey key, Owner owner, Duration keepFor) {
        hints.forget(key, owner);
        return run(releaseStep(key, owner, keepFor));
    }

    /** A row with waiters is read first, because its queue has probably changed. */
    private RowStep<ReleaseOutcome> releaseStep(LockKey key, Owner owner, Duration keepFor) {
        return step("release", key, (rules, slot, now) -> rules.release(slot, key, owner, keepFor, now))
                .onBehalfOf(List.of(new RowStep.Party(key, owner)))
                .certainIf(ReleaseOutcome.RELEASED::equals)
                .predictableIf((row, now) -> keepFor.isZero()
                        && row.claims() == null
                        && row.belongsTo(owner, now + RowCache.LAG_MAX_MICROS));
    }

    @Override
    public CompletionStage<Optional<LockRecord>> inspect(LockKey key) {
        return steps.run(new RowStep<>(
                "inspection of lock " + key,
                List.of(rules.keySpace().lock(key)),
                rows -> record(key, rows.row(rules.keySpace().lock(key)), rows.now())));
    }

    private Optional<LockRecord> record(LockKey key, LockRow row, long now) {
        return rules.look(row, now).record(key, now);
    }

    /** A row that somebody else has written is no lock. */
    private Optional<LockRecord> listed(LockKey key, LockRow row, long now) {
        try {
            return record(key, row, now);
        } catch (IllegalStateException e) {
            return Optional.empty();
        }
    }

    @Override
    public CompletionStage<LockPage> list(Optional<String> cursor, int limit) {
        if (limit < 1 || limit > PAGE_MAX) {
            throw new IllegalArgumentException("limit is %d, must be 1 to %d".formatted(limit, PAGE_MAX));
        }
        KeySpace keySpace = rules.keySpace();
        String after = keySpace.after(cursor);
        return steps.run(new QueryStep<>("listing of locks", (table, session) -> {
            Rows rows = table.page(session, after, keySpace.end(), limit);
            List<String> ids = rows.all().stream().map(LockRow::id).sorted().toList();
            List<LockRecord> found = ids.stream()
                    .flatMap(id ->
                            keySpace.lockOf(id).stream().flatMap(key -> listed(key, rows.row(id), rows.now()).stream()))
                    .toList();
            Optional<String> next = ids.size() < limit
                    ? Optional.empty()
                    : Optional.of(ids.get(limit - 1).substring(keySpace.start().length()));
            return new LockPage(found, next);
        }));
    }

    @Override
    public CompletionStage<ReleaseOutcome> forceRelease(LockKey key, long expectedToken) {
        return run(step("forced release", key, (rules, slot, now) -> rules.forceRelease(slot, key, expectedToken, now))
                .certainIf(ReleaseOutcome.RELEASED::equals));
    }

    @Override
    public Optional<VersionStore> versions() {
        return Optional.of(versions);
    }

    @Override
    public CompletionStage<Void> ping() {
        return steps.run(new QueryStep<>("ping", LockTable::ping)).thenAccept(done -> {});
    }

    @Override
    public CompletionStage<List<String>> warnings() {
        return steps.run(new QueryStep<>("check of server settings", (table, session) -> {
            List<String> warnings = new ArrayList<>(ServerWarnings.look(session.connection()));
            sweeper.warning().ifPresent(warnings::add);
            hints.warning().ifPresent(warnings::add);
            return warnings;
        }));
    }

    @Override
    public void close() {
        hints.close();
        steps.close();
    }

    private <R> RowStep<R> step(String action, LockKey key, RowRules.LockChange<R> change) {
        return new RowStep<>(
                action + " of lock " + key, List.of(rules.keySpace().lock(key)), rows -> rules.lock(rows, key, change));
    }

    private <R> CompletionStage<R> run(RowStep<R> step) {
        sweeper.wake();
        return steps.run(step);
    }
}
