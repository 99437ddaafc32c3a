package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.notes;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Several transaction managers, and managers that cannot be observed. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class JoinedManagersTests {

    private final ApplicationContextRunner service =
            JoinedApplication.runner().withUserConfiguration(TwoDatabases.class);

    @Test
    void writeStaysInItsTransactionInsideANewOneOfAnotherManager() {
        service.run(context -> {
            rollBack(context, () -> writeOrderInsideNewAudit(context, "orders"));

            assertThat(notes(dataSource(context, "orders"))).isEmpty();
            assertThat(notes(dataSource(context, "audit"))).containsExactly("a");
        });
    }

    @Test
    void sameWriteOnALazyConnectionIsRejected() {
        service.run(context -> {
            assertThatThrownBy(() -> commit(context, () -> writeOrderInsideNewAudit(context, "lazyOrders")))
                    .hasMessageContaining(JoinedProblem.INSIDE_OTHER_MANAGER.tag());

            assertThat(notes(dataSource(context, "orders"))).isEmpty();
        });
    }

    @Test
    void writeInsideATransactionOfAnExemptDatabaseIsRejectedUnlessDeclaredIndependent() {
        service.withPropertyValues("distlock.txn.xa.non-xa-data-sources=audit").run(context -> {
            DataSource orders = dataSource(context, "orders");
            Consumer<Runnable> inAudit = work -> template(context, "audit").executeWithoutResult(status -> work.run());
            Runnable autoCommitted = () -> insert(orders, "a");
            Runnable required = () -> template(context, "orders").executeWithoutResult(status -> insert(orders, "b"));

            for (Runnable write : List.of(autoCommitted, required)) {
                assertThatThrownBy(() -> commit(context, () -> inAudit.accept(write)))
                        .hasMessageContaining(JoinedProblem.INSIDE_EXEMPT_TRANSACTION.tag());
            }
            rollBack(
                    context,
                    () -> inAudit.accept(() -> {
                        assertThat(notes(orders)).isEmpty();
                        requiresNew(context, "orders").executeWithoutResult(status -> insert(orders, "c"));
                    }));

            assertThat(notes(orders)).containsExactly("c");
        });
    }

    @Test
    void defaultIsolationAfterAWeakerLevelIsRejected() {
        service.run(context -> {
            TransactionTemplate weaker = template(context, "orders");
            weaker.setIsolationLevel(TransactionDefinition.ISOLATION_READ_UNCOMMITTED);
            Consumer<TransactionStatus> write = status -> insert(dataSource(context, "orders"), "a");

            assertThatThrownBy(() -> commit(context, () -> {
                        weaker.executeWithoutResult(write);
                        template(context, "orders").executeWithoutResult(write);
                    }))
                    .hasMessageContaining(JoinedProblem.ISOLATION_IGNORED.tag());
        });
    }

    @Test
    void managerThatIsNoBeanIsReportedInTheInitiator(CapturedOutput output) {
        String warning = JoinedProblem.UNOBSERVED_MANAGER.tag();

        service.run(context -> {
            DataSource orders = dataSource(context, "orders");
            commit(context, () -> {
                insert(orders, "a");
                template(context, "orders").executeWithoutResult(status -> insert(orders, "b"));
                insert(orders, "c");
                assertThat(output).doesNotContain(warning);

                new TransactionTemplate(new JdbcTransactionManager(orders))
                        .executeWithoutResult(status -> insert(orders, "d"));
            });
        });

        assertThat(output).contains(warning);
    }

    @Test
    void newTransactionOfAManagerThatIsNoBeanIsIndependent() {
        service.run(context -> {
            DataSource orders = dataSource(context, "orders");
            TransactionTemplate library = new TransactionTemplate(new JdbcTransactionManager(orders));
            library.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

            rollBack(context, () -> template(context, "orders").executeWithoutResult(outer -> {
                insert(orders, "a");
                library.executeWithoutResult(inner -> insert(orders, "independent"));
                insert(orders, "b");
            }));

            assertThat(notes(orders)).containsExactly("independent");
        });
    }

    @Test
    void executionListenerIsReported(CapturedOutput output) {
        service.run(context -> {
            context.getBean("ordersManager", JdbcTransactionManager.class)
                    .addListener(new TransactionExecutionListener() {
                        @Override
                        public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {}
                    });

            commit(context, () -> template(context, "orders").executeWithoutResult(status -> {}));

            assertThat(output).contains(JoinedProblem.EXECUTION_LISTENER.tag());
        });
    }

    @Test
    void finalTemplateMethodFailsAtStartup() {
        service.withBean("closed", FinalCommit.class, () -> new FinalCommit(database()))
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("doCommit is final"));
    }

    @Test
    void finalTemplateMethodFailsOnlyDistributedTransactionsWithoutAListOfServices() {
        service.withPropertyValues("distlock.txn.services=")
                .withBean("closedManager", FinalCommit.class, () -> new FinalCommit(database()))
                .run(context -> {
                    template(context, "closed").executeWithoutResult(status -> {});

                    assertThatThrownBy(() -> commit(context, () -> {})).hasMessageContaining("doCommit is final");
                });
    }

    @Test
    void overloadOfATemplateMethodIsLeftAlone() {
        service.withBean("overloading", Overloading.class, () -> new Overloading(database()))
                .run(context -> commit(context, () -> assertThat(
                                context.getBean(Overloading.class).doBegin("a"))
                        .isEqualTo("a")));
    }

    private static void writeOrderInsideNewAudit(ApplicationContext context, String orders) {
        template(context, orders)
                .executeWithoutResult(outer -> requiresNew(context, "audit").executeWithoutResult(inner -> {
                    insert(dataSource(context, "audit"), "a");
                    insert(dataSource(context, orders), "a");
                }));
    }

    private static DataSource dataSource(ApplicationContext context, String name) {
        return context.getBean(name, DataSource.class);
    }

    private static TransactionTemplate template(ApplicationContext context, String name) {
        return new TransactionTemplate(context.getBean(name + "Manager", PlatformTransactionManager.class));
    }

    private static TransactionTemplate requiresNew(ApplicationContext context, String name) {
        TransactionTemplate template = template(context, name);
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        return template;
    }

    static class TwoDatabases {

        @Bean
        DataSource orders() {
            return database();
        }

        @Bean
        DataSource lazyOrders(DataSource orders) {
            return new LazyConnectionDataSourceProxy(orders);
        }

        @Bean
        DataSource audit() {
            return database();
        }

        @Bean
        JdbcTransactionManager ordersManager(DataSource orders) {
            return new JdbcTransactionManager(orders);
        }

        @Bean
        JdbcTransactionManager lazyOrdersManager(DataSource lazyOrders) {
            return new JdbcTransactionManager(lazyOrders);
        }

        @Bean
        JdbcTransactionManager auditManager(DataSource audit) {
            return new JdbcTransactionManager(audit);
        }
    }

    static class FinalCommit extends JdbcTransactionManager {

        private static final long serialVersionUID = 1L;

        FinalCommit(DataSource dataSource) {
            super(dataSource);
        }

        @Override
        protected final void doCommit(DefaultTransactionStatus status) {
            super.doCommit(status);
        }
    }

    static class Overloading extends JdbcTransactionManager {

        private static final long serialVersionUID = 1L;

        Overloading(DataSource dataSource) {
            super(dataSource);
        }

        public String doBegin(String name) {
            return name;
        }
    }
}
