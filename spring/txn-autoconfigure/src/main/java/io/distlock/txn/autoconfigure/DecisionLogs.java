package io.distlock.txn.autoconfigure;

import io.distlock.spring.BackEnds;
import io.distlock.txn.autoconfigure.DecisionLogFactory.Created;
import io.distlock.txn.spi.DecisionLog;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Finds decision logs by name: the {@link DecisionLog} beans of the application first, then the types of the {@linkplain
 * DecisionLogFactory factories}. Thread-safe.
 */
final class DecisionLogs {

    private final @Nullable String configured;
    private final BackEnds<DecisionLog, DecisionLogFactory> all;

    DecisionLogs(@Nullable String configured, ListableBeanFactory beans, ObjectProvider<DecisionLogFactory> factories) {
        this.configured = configured;
        this.all = new BackEnds<>(DecisionLog.class, beans, factories, DecisionLogFactory::type);
    }

    String canonicalName(String name) {
        return all.canonicalName(name);
    }

    /** Name of the default log. */
    String defaultName() {
        return all.defaultName(configured, DecisionLogFactory::isConfigured)
                .orElseThrow(() -> new TransactionConfigurationException(
                        "No decision log for distributed transactions: distlock.txn.log.type is not set and %s"
                                .formatted(
                                        all.ownNames().isEmpty()
                                                ? "there is no ZooKeeper connect string, no CuratorFramework bean and not one"
                                                        + " single DataSource"
                                                : "there are several DecisionLog beans: "
                                                        + String.join(", ", all.ownNames())),
                        "Set distlock.txn.log.zookeeper.connect-string; or configure a DataSource, and name it in"
                                + " distlock.txn.log.jdbc.data-source if there are several; or, in tests, set"
                                + " distlock.txn.log.memory.allowed=true. Without distributed transactions set"
                                + " distlock.txn.enabled=false."));
    }

    /** Refuses a name that nothing stands for, and a type of log that the application is not set up for. */
    void requireUsable(String name) {
        requireKnown(name);
        if (!all.isBean(name)) {
            all.factory(name).orElseThrow().validate();
        }
    }

    /** Makes the log, or takes the bean, which its context closes. */
    Created create(String name, String process, ScheduledExecutorService timer) {
        requireKnown(name);
        return all.bean(name)
                .map(log -> new Created(log, () -> {}))
                .orElseGet(() -> all.factory(name).orElseThrow().create(process, timer));
    }

    /** As {@link #create}, but does not run or wait for migrations. */
    Created createEarly(String name, String process, ScheduledExecutorService timer) {
        return !all.isBean(name) && all.factory(name).orElse(null) instanceof StartupRecovery.LogFactory factory
                ? factory.open(process)
                : create(name, process, timer);
    }

    private void requireKnown(String name) {
        if (all.names().contains(name)) {
            return;
        }
        if (name.equals("quorum")) {
            throw new TransactionConfigurationException(
                    "Decision log 'quorum' needs consensus-core, which is not on the class path",
                    "Add io.distlock:consensus-spring-boot-starter and set distlock.consensus.nodes to three or five"
                            + " independent servers.");
        }
        if (name.equals("jdbc")) {
            throw new TransactionConfigurationException(
                    "Decision log 'jdbc' needs spring-boot-jdbc, which is not on the class path",
                    "Add org.springframework.boot:spring-boot-starter-jdbc and configure a DataSource.");
        }
        throw new TransactionConfigurationException(
                "There is no decision log '%s'; there are: %s".formatted(name, String.join(", ", all.names())),
                "Correct distlock.txn.log.type or the log of the annotation; or define a DecisionLog bean named '%s'."
                        .formatted(name));
    }
}
