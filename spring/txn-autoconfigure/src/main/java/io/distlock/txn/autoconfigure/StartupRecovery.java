package io.distlock.txn.autoconfigure;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.txn.BranchId;
import io.distlock.txn.recovery.BranchFailure;
import io.distlock.txn.recovery.MissingDecision;
import io.distlock.txn.recovery.Recovery;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.Environment;

/**
 * Completes prepared branches during startup, because any startup code may wait for their locks, and the engines start last.
 *
 * <p>A pool is checked for branches at the first step of startup after its creation, if that does not start it, and again at its first
 * connection. If it has any, an ordinary {@link Recovery} runs for it until an engine starts. Otherwise, no bean is
 * created early, and the log is not opened.
 *
 * <p>Startup continues after the first pass, so that the service can receive its rollbacks soon. Only a known migration waits for the
 * remaining branches, because it usually has a lock timeout.
 *
 * <p>Thread-safe. Only the startup thread acts, because recovery needs beans, and another thread could wait for Spring's singleton lock.
 */
public final class StartupRecovery
        implements InstantiationAwareBeanPostProcessor, TransactionEngineCustomizer, DisposableBean {

    private static final Logger log = LoggerFactory.getLogger(StartupRecovery.class);

    /** Running instances usually complete their branches within this time. It decides only whether recovery starts early. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** Outlasts the default lease of the crashed coordinator, and the next pass. */
    private static final Duration RECOVERY_WAIT = Duration.ofSeconds(15);

    private static final int BRANCHES_MAX = 1000;

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Thread startupThread = Thread.currentThread();
    private final Queue<Pool> all = new ConcurrentLinkedQueue<>();
    private final Queue<Pool> unchecked = new ConcurrentLinkedQueue<>();
    private final Queue<Running> running = new ConcurrentLinkedQueue<>();
    private volatile boolean ended;

    /** A bean that is created earlier would miss other post-processors. */
    private volatile boolean isRegistered;

    // Confined to the startup thread.
    private final StartupListings listings = new StartupListings();
    private final Set<TransactionParticipant> connected = new HashSet<>();
    private final Set<TransactionParticipant> migrated = new HashSet<>();
    private final Set<TransactionParticipant> withBranches = new LinkedHashSet<>();
    private final Set<TransactionParticipant> recovering = new HashSet<>();
    private final List<Thread> watchers = new ArrayList<>();
    private boolean isInStep;

    /** A bean that recovery needs, and that was still in creation at the last attempt. */
    private @Nullable String awaitedBean;

    /** The latest bean of a migration tool, whose factory method may already migrate. */
    private @Nullable String migrationBean;

    StartupRecovery(ConfigurableListableBeanFactory beans, Environment environment) {
        this.environment = environment;
        this.beans = beans;
    }

    /**
     * A pool of the application.
     *
     * @param hasBranches keeps no connection or settings, because the application may still change the pool
     * @param createBeans creates the beans that its connections need, because the log may connect through it on another thread
     */
    public record Pool(
            String bean, TransactionParticipant participant, Callable<Boolean> hasBranches, Runnable createBeans) {}

    /** A {@link DecisionLogFactory} whose logs normally wait for the migrations. */
    public interface LogFactory {

        /** Opens a log without running migrations, and without creating or checking its tables. */
        DecisionLogFactory.Created open(String process);
    }

    /** A bean that reaches the logs of other services. */
    public interface OtherLogs {

        /** Returns the client without creating any bean. */
        ForeignLogs connect();

        /** Whether only a request can reach the log with this ID. */
        boolean isRemote(String log);

        /** Creates the beans that requests need, which another thread may be unable to do during startup. They may run migrations. */
        void createBeans();
    }

    record Running(Recovery recovery, Runnable close) {}

    /** Whether Spring exits or takes a checkpoint before the engines start, as in a training run, which often has no database. */
    public static boolean stopsOnRefresh() {
        return Stream.of(
                        DefaultLifecycleProcessor.EXIT_PROPERTY_NAME,
                        DefaultLifecycleProcessor.CHECKPOINT_PROPERTY_NAME)
                .anyMatch(name -> DefaultLifecycleProcessor.ON_REFRESH_VALUE.equalsIgnoreCase(
                        SpringProperties.getProperty(name)));
    }

    /** Registers a new pool. A run that {@linkplain #stopsOnRefresh stops} checks it only on use, or for a migration. Does not block. */
    public void add(Pool pool) {
        if (!ended) {
            all.add(pool);
            unchecked.add(pool);
        }
    }

    /** Reports that a pool is about to return a connection to the application. May wait for recovery. */
    public void connected(TransactionParticipant database, Callable<Boolean> hasBranches) {
        step(() -> {
            if (connected.add(database)) {
                unchecked.removeIf(pool -> pool.participant().equals(database));
                listings.listConnected(database, hasBranches);
            }
        });
    }

    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
        isRegistered = true;
        step(() -> {
            if (Migrations.isTool(type)) {
                migrationBean = name;
            }
        });
        return null;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        step(() -> {
            if (Migrations.isMigration(bean, environment)) {
                beforeMigration();
            }
        });
        return bean;
    }

    @Override
    public void started(RunningEngine engine) {
        destroy();
    }

    @Override
    public void destroy() {
        ended = true;
        for (Running next = running.poll(); next != null; next = running.poll()) {
            next.close().run();
        }
    }

    /** A migration can have its own connections, so the pools that have not been used are checked too. */
    private void beforeMigration() throws InterruptedException {
        List<Pool> pools =
                all.stream().filter(pool -> migrated.add(pool.participant())).toList();
        pools.forEach(pool -> connected.add(pool.participant()));
        unchecked.removeAll(pools);
        listings.listUnused(pools.stream()
                .map(pool -> new Pool(
                        pool.bean(),
                        pool.participant(),
                        () -> !pool.participant().inDoubt(1).isEmpty(),
                        pool.createBeans()))
                .toList());
        recoverFound();
        if (!running.isEmpty()) {
            otherLogs().ifPresent(OtherLogs::createBeans);
        }
        for (Thread watcher : watchers) {
            watcher.join();
        }
    }

    private interface Check {
        void run() throws InterruptedException;
    }

    private void step(Check first) {
        if (ended || !isRegistered || !Thread.currentThread().equals(startupThread) || isInStep) {
            return;
        }
        isInStep = true;
        boolean wasRecovering = !running.isEmpty();
        try {
            first.run();
            do {
                List<Pool> pools = createdPools();
                unchecked.removeAll(pools);
                listings.listUnused(pools);
                recoverFound();
            } while (!ended && !createdPools().isEmpty()); // opening the log can create pools
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            isInStep = false;
        }
        if (!wasRecovering && !running.isEmpty()) {
            // A branch of another service can still appear, and needs these beans.
            // They follow the step, so that a migration that they trigger can wait for recovery.
            otherLogs().ifPresent(OtherLogs::createBeans);
        }
    }

    /** The unused pools to check now. The properties of a bean in creation may not be bound yet. */
    private List<Pool> createdPools() {
        if (stopsOnRefresh() && (migrationBean == null || !beans.isCurrentlyInCreation(migrationBean))) {
            return List.of();
        }
        return unchecked.stream()
                .filter(pool -> !beans.isCurrentlyInCreation(pool.bean()))
                .toList();
    }

    private void recoverFound() {
        withBranches.addAll(listings.takeFound());
        withBranches.removeAll(recovering);
        if (!withBranches.isEmpty() && (awaitedBean == null || !beans.isCurrentlyInCreation(awaitedBean))) {
            List<TransactionParticipant> resources = List.copyOf(withBranches);
            withBranches.clear();
            recover(resources);
        }
    }

    private void recover(List<TransactionParticipant> resources) {
        Set<BranchId> seen = branches(resources).collect(Collectors.toSet());
        Supplier<Stream<BranchId>> remaining = () -> branches(resources).filter(seen::contains);
        RunningEngine.waitWhile(() -> remaining.get().findAny().isPresent(), GRACE);
        List<BranchId> prepared = remaining.get().toList();
        if (prepared.isEmpty()) {
            return;
        }
        log.info("Recovering prepared branches during startup");
        Function<BranchId, Optional<String>> causes = startRecovery(resources, prepared);
        Thread watcher = DaemonThreads.numbered("distlock-txn-startup-watch-").newThread(() -> {
            RunningEngine.waitWhile(
                    () -> !ended && remaining.get().map(causes).anyMatch(Optional::isEmpty), RECOVERY_WAIT);
            if (!ended) {
                warnOf(remaining.get().toList(), causes);
            }
        });
        watchers.add(watcher);
        watcher.start();
        RunningEngine.waitWhile(
                () -> watcher.isAlive()
                        && running.stream()
                                .anyMatch(each ->
                                        each.recovery().report().endedAt().isEmpty()),
                RECOVERY_WAIT);
    }

    private static void warnOf(List<BranchId> left, Function<BranchId, Optional<String>> causes) {
        // One line for each log, because its branches share their cause.
        Set<String> logs = new HashSet<>();
        left.stream()
                .filter(branch -> logs.add(branch.transaction().log()))
                .forEach(branch -> log.warn(
                        "Startup will wait if it alters a table of prepared branch {} ({} in all), and queries of that table will"
                                + " wait behind it. Do not complete the branch manually. {}",
                        branch,
                        left.size(),
                        causes.apply(branch)
                                .orElse(
                                        "The log has no decision: its transaction is still running, or its rollback cannot reach this"
                                                + " service during startup. Recovery rolls it back after distlock.txn.recovery.patience."
                                                + " If startup hangs, start the previous release.")));
    }

    /** Returns a lookup of the cause that keeps a branch prepared, with its remedy. */
    private Function<BranchId, Optional<String>> startRecovery(
            List<TransactionParticipant> resources, List<BranchId> prepared) {
        try {
            all.forEach(pool -> pool.createBeans().run());
            // Only if needed, because a migration that these beans trigger cannot wait for recovery.
            otherLogs()
                    .filter(logs -> prepared.size() >= BRANCHES_MAX
                            || prepared.stream()
                                    .anyMatch(branch ->
                                            logs.isRemote(branch.transaction().log())))
                    .ifPresent(OtherLogs::createBeans);
            Running started = beans.getBean(TransactionEngines.class)
                    .recoverEarly(resources, otherLogs().map(OtherLogs::connect));
            running.add(started);
            recovering.addAll(resources);
            if (ended) { // a bean that it needed has started an engine
                destroy();
            }
            Recovery recovery = started.recovery();
            return branch -> recovery.missingDecision(branch.transaction())
                    .map(MissingDecision::advice)
                    .or(() -> recovery.failure(branch).map(BranchFailure::lastError))
                    .or(() -> recovery.report()
                            .failure()
                            .map(failure ->
                                    "Check that the decision log of this service is available and has its tables. Recovery keeps retrying after: "
                                            + OutsideText.of(failure)));
        } catch (RuntimeException e) {
            if (NestedExceptionUtils.getMostSpecificCause(e) instanceof BeanCurrentlyInCreationException cycle) {
                awaitedBean = cycle.getBeanName();
                withBranches.addAll(resources);
                return cannotRun("it starts once bean '%s' is created".formatted(awaitedBean));
            }
            return cannotRun(OutsideText.of(e));
        }
    }

    private static Function<BranchId, Optional<String>> cannotRun(String cause) {
        return branch ->
                Optional.of("If startup hangs, start the previous release, because recovery cannot run yet: " + cause);
    }

    private static Stream<BranchId> branches(List<TransactionParticipant> resources) {
        return resources.stream().flatMap(resource -> list(resource).stream()).map(InDoubtBranch::branch);
    }

    private static List<InDoubtBranch> list(TransactionParticipant resource) {
        try {
            return resource.inDoubt(BRANCHES_MAX);
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            log.debug("Cannot list the branches of {}; the engine will report it", resource.name(), e);
            return List.of();
        }
    }

    private Optional<OtherLogs> otherLogs() {
        return Stream.of(beans.getBeanNamesForType(OtherLogs.class, false, false))
                .findFirst()
                .map(name -> beans.getBean(name, OtherLogs.class));
    }
}
