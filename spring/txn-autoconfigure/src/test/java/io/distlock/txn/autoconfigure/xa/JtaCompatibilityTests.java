package io.distlock.txn.autoconfigure.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.xa.XaSynchronizationRegistry;
import io.distlock.txn.xa.XaTransactionManager;
import jakarta.transaction.Synchronization;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.XADataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionManagerCustomizationAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.NestedTransactionNotSupportedException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Ordinary Spring code and settings in JTA mode, on H2. */
@Tag("slow")
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class JtaCompatibilityTests {

    private static final String DRIVER = "spring.datasource.hikari.data-source-properties.";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionXaAutoConfiguration.class,
                    DistributedTransactionXaJdbcAutoConfiguration.class,
                    XADataSourceAutoConfiguration.class,
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    TransactionManagerCustomizationAutoConfiguration.class,
                    TransactionAutoConfiguration.class))
            .withBean(Entries.class)
            .withPropertyValues(
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true",
                    "distlock.txn.xa.enabled=true",
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID());

    @ParameterizedTest
    @CsvSource({"120, PT2M", "0, PT30S", "48h, PT24H"})
    void defaultTimeoutOfSpringBootApplies(String configured, Duration expected) {
        runner.withPropertyValues("spring.transaction.default-timeout=" + configured)
                .run(context -> {
                    TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);

                    Duration timeout = context.getBean(TransactionTemplate.class)
                            .execute(status -> coordinator
                                    .current()
                                    .orElseThrow()
                                    .options()
                                    .timeout());

                    assertThat(timeout).isEqualTo(expected);
                });
    }

    @Test
    void driverPropertyThatCannotApplyIsReportedWithoutItsValue(CapturedOutput output) {
        runner.withPropertyValues(DRIVER + "accessLevel=hidden", DRIVER + "description=orders")
                .run(context -> {
                    assertThat(context.getBean(DataSource.class)
                                    .unwrap(JdbcDataSource.class)
                                    .getDescription())
                            .isEqualTo("orders");
                    assertThat(output)
                            .contains(JtaProblem.DRIVER_PROPERTY_IGNORED.tag(), "[accessLevel]")
                            .doesNotContain("hidden");
                });
    }

    @Test
    void tlsPropertyThatCannotApplyFailsStartupWithoutItsValue(CapturedOutput output) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        XADataSource own = mock(XADataSource.class, delegatesTo(database));

        for (ApplicationContextRunner each : List.of(runner, runner.withBean(XADataSource.class, () -> own))) {
            each.withPropertyValues(DRIVER + "sslpassword=hidden").run(context -> assertThat(context)
                    .getFailure()
                    .rootCause()
                    .hasMessageContainingAll(JtaProblem.TLS_PROPERTY_IGNORED.tag(), "[sslpassword]")
                    .hasMessageNotContaining("hidden"));
        }
        assertThat(output).doesNotContain("hidden");
    }

    @Test
    void driverPropertiesDoNotChangeAnXaDataSourceOfTheApplication(CapturedOutput output) {
        JdbcDataSource own = new JdbcDataSource();
        own.setURL("jdbc:h2:mem:" + UUID.randomUUID());
        XADataSource bean = mock(XADataSource.class, delegatesTo(own)); // not also a DataSource
        runner.withBean(XADataSource.class, () -> bean)
                .withPropertyValues(DRIVER + "description=orders")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(output)
                            .contains(
                                    JtaProblem.POOL_PROPERTIES_UNUSED.tag(), "Set [description] on that XADataSource");
                });
    }

    @Test
    void executionListenerThatNeedsTheManagerIsNotifiedOnce() {
        TransactionExecutionListener passive = new TransactionExecutionListener() {};
        runner.withBean(Commits.class)
                .withBean("passive", TransactionExecutionListener.class, () -> passive)
                .run(context -> {
                    context.getBean(Entries.class).plain(() -> {});

                    assertThat(context.getBean(Commits.class).count).isOne();
                    assertThat(context.getBean(JtaTransactionManager.class).getTransactionExecutionListeners())
                            .contains(passive);
                });
    }

    @Test
    void rollbackOnCommitFailureCannotHideAnUnknownOutcome() {
        runner.withPropertyValues("spring.transaction.rollback-on-commit-failure=true")
                .run(context -> assertThat(
                                context.getBean(JtaTransactionManager.class).isRollbackOnCommitFailure())
                        .isFalse());
    }

    @Test
    void failureOfASynchronizationIsTheCauseAlthoughItMarkedTheTransactionFirst() {
        runner.run(context -> {
            XaTransactionManager jta = context.getBean(XaTransactionManager.class);
            RuntimeException failure = new IllegalStateException("no");

            assertThatExceptionOfType(UnexpectedRollbackException.class)
                    .isThrownBy(() -> context.getBean(Entries.class)
                            .plain(() -> beforeCompletion(jta, () -> {
                                jta.setRollbackOnly();
                                throw failure;
                            })))
                    .withCause(failure);
            assertThatExceptionOfType(UnexpectedRollbackException.class)
                    .isThrownBy(() ->
                            context.getBean(Entries.class).plain(() -> beforeCompletion(jta, jta::setRollbackOnly)))
                    .withMessageContaining("marked as rollback-only");
            assertThat(context.getBean(Entries.class).count()).isZero();
        });
    }

    @Test
    void acceptedOwnManagerIsReportedAtStartupAndWhenItFails(CapturedOutput output) {
        runner.withPropertyValues("distlock.diagnostics.warn=jta.local-manager")
                .withUserConfiguration(OwnManager.class)
                .run(context -> {
                    assertThat(output).contains(JtaProblem.LOCAL_MANAGER.tag(), "'own'", "Remove that bean");

                    assertThatExceptionOfType(IllegalTransactionStateException.class)
                            .isThrownBy(() -> context.getBean(Entries.class).both(() -> {}))
                            .withMessageContainingAll(JtaProblem.LOCAL_TRANSACTION.tag(), "'own'", "Remove that bean");
                });
    }

    @Test
    void transactionOfAPoolWithoutXaIsIndependent() {
        DataSource reports =
                new DriverManagerDataSource("jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()));
        JdbcTemplate jdbc = new JdbcTemplate(reports);
        jdbc.execute("CREATE TABLE report (id INT)");
        JdbcTransactionManager manager = new JdbcTransactionManager(reports);

        runner.withBean("reports", JdbcTransactionManager.class, () -> manager, definition -> ((AbstractBeanDefinition)
                                definition)
                        .setDefaultCandidate(false))
                .run(context -> {
                    context.getBean(Entries.class).distributed(() -> {
                        ThreadTransaction thread = ThreadTransaction.current().orElseThrow();
                        new TransactionTemplate(manager).executeWithoutResult(status -> {
                            jdbc.update("INSERT INTO report VALUES (1)");
                            assertThat(thread.isBypassed()).isTrue();
                        });
                        assertThat(thread.isBypassed()).isFalse();
                        setRollbackOnly();
                    });

                    assertThat(context.getBean(Entries.class).count()).isZero();
                    assertThat(jdbc.queryForList("SELECT id FROM report")).hasSize(1);
                });
    }

    @Test
    void unrelatedManagerThatReplacesTheJtaManagerFailsStartup() {
        runner.withBean("other", PlatformTransactionManager.class, () -> mock()).run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll(JtaProblem.MANAGER_REPLACED.tag(), "'other'"));
    }

    @Test
    void lazyManagerThatDeclaresOnlyTheGeneralTypeFailsStartupToo() {
        runner.withBean(
                        "other",
                        org.springframework.transaction.TransactionManager.class,
                        () -> mock(PlatformTransactionManager.class),
                        definition -> definition.setLazyInit(true))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll(JtaProblem.MANAGER_REPLACED.tag(), "'other'"));
    }

    @Test
    void unrelatedManagerThatIsNoDefaultCandidateLeavesTransactionalToJta(CapturedOutput output) {
        runner.withBean("other", PlatformTransactionManager.class, () -> mock(), definition -> ((AbstractBeanDefinition)
                                definition)
                        .setDefaultCandidate(false))
                .run(context -> {
                    context.getBean(Entries.class).plain(JtaCompatibilityTests::setRollbackOnly);

                    assertThat(context.getBean(Entries.class).count()).isZero();
                    assertThat(output)
                            .doesNotContain(JtaProblem.MANAGER_REPLACED.tag(), JtaProblem.LOCAL_MANAGER.tag());
                });
    }

    @Test
    void transactionalMethodCanCallItsOwnDistributedOneOnlyWithJta() {
        runner.withBean(CallsItself.class).run(context -> assertThat(context).hasNotFailed());
        runner.withBean(CallsItself.class)
                .withPropertyValues("distlock.txn.xa.enabled=false")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(AnnotationProblem.SELF_INVOCATION.tag()));
    }

    @Test
    void selfInvocationUnderAnotherManagerIsRejected() {
        runner.withBean(CallsItselfLocally.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("called from local(),"));
    }

    @Test
    void selfInvocationUnderTheNamedJtaManagerPasses() {
        runner.withBean(NamesTheManager.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class NamesTheManager extends CallsItself {
        @Transactional("transactionManager")
        public void named() {
            inner();
        }
    }

    static class CallsItselfLocally extends CallsItself {
        @Transactional("local")
        public void local() {
            inner();
        }
    }

    static class CallsItself {
        @Transactional
        public void outer() {
            inner();
        }

        @DistributedTransaction
        public void inner() {}
    }

    @Test
    void ownManagerFailsStartup() {
        runner.withUserConfiguration(OwnManager.class).run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .hasMessageContainingAll(JtaProblem.LOCAL_MANAGER.tag(), "'own'"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void manualRollbackOfAMethodWithBothAnnotationsReturnsNormally(boolean jta) {
        runner.withPropertyValues("distlock.txn.xa.enabled=" + jta).run(context -> {
            Entries entries = context.getBean(Entries.class);

            entries.both(JtaCompatibilityTests::setRollbackOnly);

            assertThatExceptionOfType(UnexpectedRollbackException.class)
                    .as("rollback of an inner method")
                    .isThrownBy(() -> entries.both(() -> entries.plain(JtaCompatibilityTests::setRollbackOnly)));
            assertThat(entries.count()).isZero();
        });
    }

    @Test
    void nestedMethodIsReportedAtStartupAndRejectedWithARemedy(CapturedOutput output) {
        runner.withBean(Importer.class).run(context -> {
            assertThat(output).containsOnlyOnce(JtaProblem.NESTED_METHOD.tag()).contains("Importer.importRow");
            Importer importer = context.getBean(Importer.class);

            importer.importRow();

            assertThatExceptionOfType(NestedTransactionNotSupportedException.class)
                    .isThrownBy(() -> context.getBean(Entries.class).plain(importer::importRow))
                    .withMessageContainingAll(JtaProblem.NESTED_CALL.tag(), "importRow", "Use REQUIRED");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void sqlOutsideTransactionalRollsBack(boolean jta) {
        runner.withPropertyValues("distlock.txn.xa.enabled=" + jta).run(context -> {
            Entries entries = context.getBean(Entries.class);

            entries.distributed(JtaCompatibilityTests::setRollbackOnly);

            assertThat(entries.count()).isZero();
        });
    }

    @Test
    void lockWaitOfAnUnsupportedDatabaseIsReported(CapturedOutput output) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems");
        logger.setLevel(Level.WARN);
        try {
            runner.withPropertyValues("distlock.txn.lock-wait=2s")
                    .run(context -> context.getBean(Entries.class).both(() -> {}));
        } finally {
            logger.setLevel(null);
        }

        assertThat(output).containsOnlyOnce(JtaProblem.LOCK_WAIT_UNSUPPORTED.tag());
    }

    private static void setRollbackOnly() {
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    private static void beforeCompletion(XaTransactionManager jta, Runnable action) {
        new XaSynchronizationRegistry(jta).registerInterposedSynchronization(new Synchronization() {
            @Override
            public void beforeCompletion() {
                action.run();
            }

            @Override
            public void afterCompletion(int status) {}
        });
    }

    static class Entries {

        private final JdbcTemplate jdbc;

        Entries(DataSource dataSource) {
            this.jdbc = new JdbcTemplate(dataSource);
            jdbc.execute("CREATE TABLE entry (id INT)");
        }

        @Transactional
        public void plain(Runnable rest) {
            insertAnd(rest);
        }

        @DistributedTransaction
        public void distributed(Runnable rest) {
            insertAnd(rest);
        }

        @DistributedTransaction
        @Transactional
        public void both(Runnable rest) {
            insertAnd(rest);
        }

        public int count() {
            return jdbc.queryForList("SELECT id FROM entry").size();
        }

        private void insertAnd(Runnable rest) {
            jdbc.update("INSERT INTO entry VALUES (1)");
            rest.run();
        }
    }

    static class Commits implements TransactionExecutionListener {

        private int count;

        Commits(JtaTransactionManager manager) {
            manager.addListener(this);
        }

        @Override
        public void beforeCommit(TransactionExecution transaction) {
            count++;
        }
    }

    static class Importer {

        @Transactional(propagation = Propagation.NESTED)
        public void importRow() {}
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnManager {

        @Bean
        PlatformTransactionManager own(DataSource dataSource) {
            return new DataSourceTransactionManager(dataSource);
        }
    }
}
