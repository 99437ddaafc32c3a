package io.distlock.txn.autoconfigure;

import io.distlock.txn.TransactionOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings of distributed transactions. Immutable.
 *
 * @param enabled Whether to enable distributed transactions.
 * @param services Names of the services that take part in transactions; use the same list everywhere. Enables remote calls,
 *     the service log and joined connections, and rejects some work that would not be atomic.
 * @param independentServices Names of the services that are called without the transaction and without a warning, such as ID,
 *     token and permission services. A rollback does not undo these calls.
 * @param secret Secret of at least 32 bytes that all services share. Prefix Base64 values with base64:.
 * @param timeout Default deadline for the commit decision.
 * @param advisorOrder Order of the advice for annotated methods.
 * @param maxOpen Maximum number of open transactions per process. Further transactions are rejected.
 * @param completionTimeout Maximum wait for phase-two acknowledgements. Completion then continues in the background.
 * @param doubtTimeout Maximum wait for an unknown outcome to be resolved.
 * @param lockWait Maximum wait for a row lock in a transaction that spans services. Each transaction gets a random limit
 *     between half and all of it. Defaults to 5 seconds if services are listed.
 * @param shutdownTimeout Grace period for open transactions at shutdown. Recovery completes the rest.
 * @param participants Settings of calls to participants.
 * @param local Settings of local transactions inside of distributed ones.
 * @param recovery Settings of recovery, which always runs.
 * @param log Settings of the decision log.
 */
@ConfigurationProperties("distlock.txn")
public record DistributedTransactionProperties(
        @DefaultValue("true") boolean enabled,
        @DefaultValue List<String> services,
        @DefaultValue List<String> independentServices,
        @Nullable String secret,
        @DefaultValue("30s") Duration timeout,
        @DefaultValue("" + DistributedTransactionProperties.DEFAULT_ADVISOR_ORDER) int advisorOrder,
        @DefaultValue("10000") int maxOpen,
        @DefaultValue("10s") Duration completionTimeout,
        @DefaultValue("10s") Duration doubtTimeout,
        @Nullable Duration lockWait,
        @DefaultValue("20s") Duration shutdownTimeout,
        @DefaultValue Participants participants,
        @DefaultValue Local local,
        @DefaultValue Recovery recovery,
        @DefaultValue Log log) {

    /** After locks, before local transactions. */
    public static final int DEFAULT_ADVISOR_ORDER = Integer.MAX_VALUE - 50;

    private static final Duration SERVICES_LOCK_WAIT = Duration.ofSeconds(5);

    public DistributedTransactionProperties {
        services = ServiceList.names(ServiceList.PROPERTY, services);
        independentServices = ServiceList.names(ServiceList.INDEPENDENT, independentServices);
        if (!services.isEmpty()) {
            lockWait = Objects.requireNonNullElse(lockWait, SERVICES_LOCK_WAIT);
            log = log.withDefaultScope(LogScope.SERVICE);
        }
        TransactionOptions.of("any").withTimeout(timeout); // checks the range
        requirePositive("distlock.txn.max-open", maxOpen);
        if (lockWait != null
                && (lockWait.compareTo(Duration.ofMillis(1)) < 0 || lockWait.compareTo(Duration.ofDays(1)) > 0)) {
            throw new IllegalArgumentException(
                    "distlock.txn.lock-wait is %s, must be between 1 ms and 1 day. Leave it unset for %s"
                            .formatted(
                                    lockWait,
                                    services.isEmpty()
                                            ? "no limit"
                                            : "the default of " + SERVICES_LOCK_WAIT.toSeconds() + " s"));
        }
        if (timeout.compareTo(recovery.patience()) >= 0) {
            throw new IllegalArgumentException(
                    "distlock.txn.timeout is %s, must be shorter than distlock.txn.recovery.patience, %s: branches that ask"
                                    .formatted(timeout, recovery.patience())
                            + " earlier abort slow transactions");
        }
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "DistributedTransactionProperties[enabled=%s, services=%s, timeout=%s, log=%s]"
                .formatted(enabled, services, timeout, log);
    }

    /**
     * Settings of calls to participants.
     *
     * @param threads Maximum number of concurrent calls per database or service, including on virtual threads.
     * @param queueSize Maximum number of queued calls per database or service. Further calls fail and are retried.
     * @param timeout Timeout after which a call is interrupted and its outcome is unknown.
     * @param parallelFrom Latency from which XA databases are called in parallel. Faster ones are called sequentially
     *     by the committing thread. Use 0 to always call in parallel.
     */
    public record Participants(
            @DefaultValue("32") int threads,
            @DefaultValue("1000") int queueSize,
            @DefaultValue("10s") Duration timeout,
            @DefaultValue("2ms") Duration parallelFrom) {

        public Participants {
            requirePositive("distlock.txn.participants.threads", threads);
            requirePositive("distlock.txn.participants.queue-size", queueSize);
        }
    }

    /**
     * Settings of local transactions inside of distributed ones.
     *
     * @param excludedManagers Names of transaction manager beans that never join distributed transactions.
     */
    public record Local(@DefaultValue Set<String> excludedManagers) {

        public Local {
            excludedManagers = Set.copyOf(excludedManagers);
        }
    }

    /**
     * Settings of recovery.
     *
     * @param interval Time between two passes, on average.
     * @param patience Maximum time a prepared branch waits for a live coordinator before aborting. An earlier known
     *     deadline takes precedence.
     * @param lookAfter Delay before a prepared branch checks the log for a decision.
     * @param keepUnconfirmed Time for which a commit decision stays in the log if no instance has confirmed one of its branches. A
     *     branch that is found later rolls back.
     */
    public record Recovery(
            @DefaultValue("3s") Duration interval,
            @DefaultValue("2m") Duration patience,
            @DefaultValue("3s") Duration lookAfter,
            @DefaultValue("30d") Duration keepUnconfirmed) {

        public Recovery {
            if (keepUnconfirmed.toSeconds() < 1) {
                throw new IllegalArgumentException(
                        "distlock.txn.recovery.keep-unconfirmed is %d ms, must be at least 1 s. Add a unit, as in 30d"
                                .formatted(keepUnconfirmed.toMillis()));
            }
            if (interval.toMillis() < 1 || patience.toMillis() < 1 || lookAfter.toMillis() < 1) {
                throw new IllegalArgumentException(
                        "distlock.txn.recovery has interval %s, patience %s and look-after %s, must be at least 1 ms"
                                .formatted(interval, patience, lookAfter));
            }
        }
    }

    /**
     * Settings of the decision log.
     *
     * @param type Type of log, or the name of a DecisionLog bean. ZooKeeper where a connect string or CuratorFramework bean exists,
     *     else JDBC where there is a single DataSource.
     * @param scope Whether all services share one log, or each keeps its own in its database. Defaults to service if
     *     distlock.txn.services is set, and to shared otherwise.
     * @param memory Settings of the log in memory.
     */
    public record Log(@Nullable String type, @Nullable LogScope scope, @DefaultValue Memory memory) {

        public Log {
            if (scope == LogScope.SERVICE) {
                if (type == null || type.isBlank()) {
                    type = "jdbc";
                } else if (!type.strip().equalsIgnoreCase("jdbc")
                        && !type.strip().equalsIgnoreCase("memory")) {
                    throw new TransactionConfigurationException(
                            "distlock.txn.log.scope=service, the default with distlock.txn.services, keeps the log in the service's database, but distlock.txn.log.type is '%s'"
                                    .formatted(type),
                            "Remove distlock.txn.log.type, or set distlock.txn.log.scope=shared.");
                }
            }
        }

        @Override
        public LogScope scope() {
            return Objects.requireNonNullElse(scope, LogScope.SHARED);
        }

        Log withDefaultScope(LogScope value) {
            return scope == null ? new Log(type, value, memory) : this;
        }
    }

    /**
     * Settings of the log in memory.
     *
     * @param allowed Whether to allow the non-durable in-memory log. For tests only.
     */
    public record Memory(@DefaultValue("false") boolean allowed) {}

    private static void requirePositive(String property, int value) {
        if (value < 1) {
            throw new IllegalArgumentException("%s is %d, must be at least 1".formatted(property, value));
        }
    }
}
