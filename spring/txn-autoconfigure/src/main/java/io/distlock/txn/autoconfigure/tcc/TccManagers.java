package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.spring.BeanChoice;
import io.distlock.spring.jdbc.DatabaseInitializers;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.database.ManagerDataSource;
import io.distlock.txn.autoconfigure.database.PoolLimits;
import io.distlock.txn.tcc.DatabaseRouting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.ClassUtils;

/** The local transactions of participants, one for each manager in use, whose database is prepared with the first use. Thread-safe. */
final class TccManagers {

    private static final boolean HAS_HIBERNATE = Stream.of(
                    "org.hibernate.SessionFactory", "org.springframework.orm.jpa.JpaTransactionManager")
            .allMatch(type -> ClassUtils.isPresent(type, TccManagers.class.getClassLoader()));

    private final TccProperties properties;
    private final SchemaInitialization initialization;
    private final ConfigurableListableBeanFactory beans;
    private final Map<String, SpringLocalTransactions> transactions = new ConcurrentHashMap<>();

    /** @param initialization of the table of branches */
    TccManagers(TccProperties properties, SchemaInitialization initialization, ConfigurableListableBeanFactory beans) {
        this.properties = properties;
        this.initialization = initialization;
        this.beans = beans;
    }

    SpringLocalTransactions of(String participant) {
        BeanChoice<PlatformTransactionManager> choice = new BeanChoice<>(
                PlatformTransactionManager.class,
                "distlock.txn.tcc.transaction-manager",
                properties.transactionManager(participant),
                beans);
        String name = choice.chosen()
                .orElseThrow(() -> new TransactionConfigurationException(
                        "@TccParticipant '%s' needs a transaction manager of its database, and there is none"
                                .formatted(participant),
                        "Configure a DataSource, or define a PlatformTransactionManager bean."));
        DatabaseInitializers.run(beans);
        return transactions.computeIfAbsent(name, manager -> make(participant, manager, choice.get(manager)));
    }

    /** Null where there is one database for all threads. */
    @Nullable
    DatabaseRouting routing() {
        return beans.getBeanProvider(DatabaseRouting.class).getIfAvailable();
    }

    /** Does something in each database. */
    void inEachDatabase(Runnable work) {
        DatabaseRouting routing = routing();
        if (routing == null) {
            work.run();
            return;
        }
        for (String database : routing.all()) {
            try {
                routing.within(database, Executors.callable(work));
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new IllegalStateException("Database '%s' of participants cannot be used".formatted(database), e);
            }
        }
    }

    SchemaInitialization initialization() {
        return initialization;
    }

    /** Those that were made so far. */
    List<SpringLocalTransactions> inUse() {
        return new ArrayList<>(transactions.values());
    }

    private SpringLocalTransactions make(String participant, String name, PlatformTransactionManager manager) {
        DataSource dataSource = ManagerDataSource.of(manager)
                .orElseThrow(() -> new TransactionConfigurationException(
                        "@TccParticipant '%s' needs a transaction manager with a DataSource, and '%s' has none"
                                .formatted(participant, name),
                        "Set distlock.txn.tcc.transaction-manager, or distlock.txn.tcc.participants.%s.transaction-manager. MyBatis-Flex is not supported here: its mappers ignore other managers."
                                .formatted(participant)));
        Problems problems = ApplicationProblems.of(beans);
        SpringLocalTransactions made = new SpringLocalTransactions(
                name,
                manager,
                dataSource,
                routing() == null ? HomeDatabase.of(name, dataSource, tenantsOf(manager), problems) : null,
                problems);
        inEachDatabase(() -> BranchSchema.prepare(dataSource, initialization));
        beans.getBeanProvider(PoolLimits.class)
                .ifAvailable(limits -> limits.leaveRoomForParticipants(dataSource, problems));
        return made;
    }

    private Supplier<List<Object>> tenantsOf(PlatformTransactionManager manager) {
        Object target = Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(manager), manager);
        return HAS_HIBERNATE ? new HibernateTenants(target, beans) : List::of;
    }
}
