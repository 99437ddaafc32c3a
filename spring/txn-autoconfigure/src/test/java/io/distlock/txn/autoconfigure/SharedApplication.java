package io.distlock.txn.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.Problem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/**
 * One application context for all tests of a class, with a pool on H2, a table of notes and the participant {@code stock}. A test fails if it
 * leaves a connection borrowed, or a resource on its thread.
 */
public final class SharedApplication
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {

    private final String url = "jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());
    private final HikariDataSource pool = new HikariDataSource();
    private final RecordingParticipant stock = new RecordingParticipant("stock");
    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final List<Problem> reported = new CopyOnWriteArrayList<>();
    private final Stream<Class<?>> autoConfigurations;

    private SharedApplication(Stream<Class<?>> autoConfigurations) {
        this.autoConfigurations = autoConfigurations;
    }

    /** A service with joined connections. */
    public static SharedApplication joined() {
        return new SharedApplication(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                        .filter(name -> name.startsWith("io.distlock.txn.") || name.startsWith("io.distlock.spring."))
                        .map(name -> ClassUtils.resolveClassName(name, null)))
                .withProperties(
                        "spring.application.name=order",
                        "distlock.txn.services=order, stock",
                        "distlock.txn.http.enabled=false");
    }

    public SharedApplication withProperties(String... properties) {
        TestPropertyValues.of(properties).applyTo(context);
        return this;
    }

    public SharedApplication rejecting(Problem problem) {
        return withProperties("distlock.diagnostics.reject=" + problem.id());
    }

    public SharedApplication with(Class<?> configuration) {
        context.register(configuration);
        return this;
    }

    @Override
    public void beforeAll(ExtensionContext extension) {
        pool.setJdbcUrl(url);
        pool.setUsername("sa");
        pool.setMinimumIdle(0);
        new JdbcTemplate(pool).execute("CREATE TABLE note (name VARCHAR(20))");
        withProperties("test.database=" + url, "distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");
        context.registerBean("dataSource", DataSource.class, () -> pool, definition -> definition.setPrimary(true));
        context.registerBean("stock", RecordingParticipant.class, () -> stock);
        Stream<Class<?>> ofBoot =
                Stream.of(DataSourceTransactionManagerAutoConfiguration.class, JdbcTemplateAutoConfiguration.class);
        Class<?>[] all = Stream.concat(ofBoot, autoConfigurations).toArray(Class<?>[]::new);
        context.register(Configurations.getClasses(AutoConfigurations.of(all)));
        context.refresh();
        ApplicationProblems.of(context).counts().observe((key, count) -> reported.add(key.problem()));
    }

    @Override
    public void beforeEach(ExtensionContext extension) {
        new JdbcTemplate(pool).update("DELETE FROM note");
        stock.calls.clear();
        reported.clear();
    }

    @Override
    public void afterEach(ExtensionContext extension) {
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        Awaitility.await().pollDelay(Duration.ZERO).atMost(TestTimeout.LIMIT).until(() -> borrowed() == 0);
    }

    @Override
    public void afterAll(ExtensionContext extension) {
        context.close();
        pool.close();
    }

    public ApplicationContext context() {
        return context;
    }

    public DataSource dataSource() {
        return context.getBean("dataSource", DataSource.class);
    }

    /** The pool behind the bean. */
    public DataSource rawPool() {
        return pool;
    }

    public int borrowed() {
        return pool.getHikariPoolMXBean().getActiveConnections();
    }

    /** The tags of the problems that this test has caused. The log would show each only for the first test. */
    public List<String> reported() {
        return reported.stream().map(Problem::tag).distinct().toList();
    }

    public List<String> callsOfStock() {
        return stock.calls;
    }

    public void enlistStock() {
        stock.work(context.getBean(TransactionCoordinator.class));
    }

    public TransactionTemplate template(int propagation) {
        TransactionTemplate template =
                new TransactionTemplate(context.getBean("transactionManager", PlatformTransactionManager.class));
        template.setPropagationBehavior(propagation);
        return template;
    }

    public void inLocal(Runnable work) {
        inLocal(PROPAGATION_REQUIRED, work);
    }

    public void inLocal(int propagation, Runnable work) {
        template(propagation).executeWithoutResult(status -> work.run());
    }

    /** Runs the work in a local transaction, and rolls that back without an exception. */
    public void undoLocal(int propagation, Runnable work) {
        template(propagation).executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }

    public void insert(String name) {
        new JdbcTemplate(dataSource()).update("INSERT INTO note VALUES (?)", name);
    }

    /** What the current thread sees. */
    public List<String> notes() {
        return new JdbcTemplate(dataSource()).queryForList("SELECT name FROM note ORDER BY name", String.class);
    }

    public void commit(Runnable work) {
        TransactionTemplate distributed = new TransactionTemplate(
                context.getBean(SpringTransactionCoordinator.class).manager());
        distributed.setPropagationBehavior(PROPAGATION_REQUIRES_NEW);
        distributed.setName("order");
        distributed.setTimeout((int) TestTimeout.LIMIT.toSeconds());
        distributed.executeWithoutResult(status -> work.run());
    }

    /** Fails unless the work itself succeeds. */
    public void rollBack(Runnable work) {
        RuntimeException declined = new IllegalStateException("declined");
        Runnable failing = () -> {
            work.run();
            throw declined;
        };
        assertThatThrownBy(() -> commit(failing)).isSameAs(declined);
    }

    /** Requires that the problem rolls the transaction back and releases its connections, although the application catches the exception. */
    public void assertRejects(Problem problem, Runnable work) {
        Runnable catching = () -> {
            try {
                work.run();
            } catch (RuntimeException e) {
                assertThat(e).hasStackTraceContaining(problem.tag());
            }
        };

        assertThatExceptionOfType(UnexpectedRollbackException.class)
                .isThrownBy(() -> commit(catching))
                .withStackTraceContaining(problem.tag());
        assertThat(notes()).isEmpty();
        assertThat(borrowed()).isZero();
    }
}
