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
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.env.Environment;

/**
 * Completes prepared branches before a migration can wait for their locks, because the engines start only after the migrations. If a
 * resource has such a branch, an ordinary {@link Recovery} runs for it until an engine starts. Otherwise, no bean of the application is
 * created early, and the log is not opened. Thread-safe.
 */
public final class MigrationRecovery implements BeanPostProcessor, TransactionEngineCustomizer, DisposableBean {

    private static final Logger log = LoggerFactory.getLogger(MigrationRecovery.class);

    /** Running instances usually complete their branches within this time. It decides only whether recovery starts early. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** For the first connection of the process, which the migration needs too. */
    private static final Duration FIRST_LISTING_WAIT = Duration.ofSeconds(10);

    private static final Duration NEXT_LISTING_WAIT = Duration.ofSeconds(1);

    /** Outlasts the default lease of the crashed coordinator, and the next pass. */
    private static final Duration RECOVERY_WAIT = Duration.ofSeconds(15);

    private static final int BRANCHES_MAX = 1000;

    private final ListableBeanFactory beans;
    private final Environment environment;
    private final Set<String> checked = ConcurrentHashMap.newKeySet();
    private final Queue<Running> running = new ConcurrentLinkedQueue<>();
    private volatile boolean ended;

    MigrationRecovery(ListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** A bean that knows the resources whose prepared branches hold locks. */
    public interface Resources {

        /** Returns those that exist already. Creates no bean. */
        Collection<? extends TransactionParticipant> existing();
    }

    /** A {@link DecisionLogFactory} whose logs normally wait for the migrations. */
    public interface LogFactory {

        /** Opens a log without running migrations, and without creating or checking its tables. */
        DecisionLogFactory.Created open(String process);
    }

    /** A bean that reaches the logs of other services. */
    public interface OtherLogs {

        /** Also creates the beans that requests need, which another thread may be unable to do during a migration. */
        ForeignLogs connect();
    }

    record Running(Recovery recovery, Runnable close) {}

    private record Listing(TransactionParticipant resource, List<InDoubtBranch> branches, boolean failed) {}

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (!ended && Migrations.isMigration(bean, environment)) {
            try {
                recoverBefore(name);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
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

    private void recoverBefore(String migration) throws InterruptedException {
        List<TransactionParticipant> resources = withBranches(all(Resources.class)
                .<TransactionParticipant>flatMap(source -> source.existing().stream())
                .filter(resource -> checked.add(resource.name()))
                .toList());
        Set<BranchId> seen = branches(resources).collect(Collectors.toSet());
        Supplier<Stream<BranchId>> remaining = () -> branches(resources).filter(seen::contains);
        RunningEngine.waitWhile(() -> remaining.get().findAny().isPresent(), GRACE);
        if (remaining.get().findAny().isEmpty()) {
            return;
        }
        log.info("Migration '{}' starts after the recovery of prepared branches", migration);
        Function<BranchId, Optional<String>> causes = startRecovery(resources);
        RunningEngine.waitWhile(() -> remaining.get().map(causes).anyMatch(Optional::isEmpty), RECOVERY_WAIT);
        List<BranchId> left = remaining.get().toList();
        // One line for each log, because its branches share their cause.
        Set<String> logs = new HashSet<>();
        left.stream()
                .filter(branch -> logs.add(branch.transaction().log()))
                .forEach(branch -> log.warn(
                        "Migration '{}' will wait if it alters a table of prepared branch {} ({} in all), and queries of that table will"
                                + " wait behind it. Do not complete the branch manually. {}",
                        migration,
                        branch,
                        left.size(),
                        causes.apply(branch)
                                .orElse(
                                        "The log has no decision: its transaction is still running, or its rollback cannot reach this"
                                                + " service during startup. Recovery rolls it back after distlock.txn.recovery.patience."
                                                + " To release it sooner, start the previous release.")));
    }

    /** Returns a lookup of the cause that keeps a branch prepared, with its remedy. */
    private Function<BranchId, Optional<String>> startRecovery(List<TransactionParticipant> resources) {
        try {
            Running started = beans.getBean(TransactionEngines.class)
                    .recoverEarly(resources, all(OtherLogs.class).findFirst().map(OtherLogs::connect));
            running.add(started);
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
            return branch ->
                    Optional.of("Start the previous release first, because recovery cannot run before this migration: "
                            + OutsideText.of(e));
        }
    }

    /** Lists all resources in parallel, and stops waiting once the responses stop, so that an unavailable one costs little time. */
    private static List<TransactionParticipant> withBranches(List<TransactionParticipant> resources)
            throws InterruptedException {
        BlockingQueue<Listing> responses = new LinkedBlockingQueue<>(resources.size() + 1);
        ThreadFactory threads = DaemonThreads.numbered("distlock-txn-migration-");
        resources.forEach(resource ->
                threads.newThread(() -> responses.add(list(resource))).start());
        List<TransactionParticipant> found = new ArrayList<>();
        Duration wait = FIRST_LISTING_WAIT;
        for (int missing = resources.size(); missing > 0; missing--) {
            Listing response = responses.poll(wait.toNanos(), TimeUnit.NANOSECONDS);
            if (response == null) {
                log.info("Starting migrations without early recovery of {} slow or unavailable databases", missing);
                break;
            }
            wait = response.failed() ? wait : NEXT_LISTING_WAIT;
            if (!response.branches().isEmpty()) {
                found.add(response.resource());
            }
        }
        return found;
    }

    private static Stream<BranchId> branches(List<TransactionParticipant> resources) {
        return resources.stream()
                .flatMap(resource -> list(resource).branches().stream())
                .map(InDoubtBranch::branch);
    }

    private static Listing list(TransactionParticipant resource) {
        try {
            return new Listing(resource, resource.inDoubt(BRANCHES_MAX), false);
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            log.debug("Cannot list the branches of {}; the engine will report it", resource.name(), e);
            return new Listing(resource, List.of(), true);
        }
    }

    private <T> Stream<T> all(Class<T> type) {
        return Stream.of(beans.getBeanNamesForType(type, false, false)).map(name -> beans.getBean(name, type));
    }
}
