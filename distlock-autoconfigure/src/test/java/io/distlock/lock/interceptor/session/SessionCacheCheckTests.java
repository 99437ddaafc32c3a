package io.distlock.lock.interceptor.session;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Version;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.SqlSession;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.context.request.ServletWebRequest;

/** The check only warns. */
@Tag("slow")
class SessionCacheCheckTests {

    private static final DataSource DATABASE =
            new DriverManagerDataSource("jdbc:h2:mem:sessioncaches;DB_CLOSE_DELAY=-1");

    private static EntityManagerFactory factory;
    private static SqlSessionFactory sessions;

    private final EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    private final SqlSession session = new SqlSessionTemplate(sessions);
    private final Items items = session.getMapper(Items.class);
    private final JdbcTemplate jdbc = new JdbcTemplate(DATABASE);
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems.lock.data-read-before-lock");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeAll
    static void createFactories() throws Exception {
        LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
        jpa.setDataSource(DATABASE);
        jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        jpa.setManagedTypes(PersistenceManagedTypes.of(Item.class.getName(), VersionedItem.class.getName()));
        jpa.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create-drop"));
        jpa.afterPropertiesSet();
        factory = jpa.getObject();

        SqlSessionFactoryBean myBatis = new SqlSessionFactoryBean();
        myBatis.setDataSource(DATABASE);
        myBatis.setPlugins(new ApplicationPlugin());
        sessions = myBatis.getObject();
        sessions.getConfiguration().addMapper(Items.class);
        sessions.getConfiguration().addMapper(VersionedItems.class);
    }

    @AfterAll
    static void closeFactory() {
        factory.close();
    }

    @BeforeEach
    void fillStock() {
        jdbc.update("merge into item (sku, pieces) values ('pen', 10), ('ink', 10)");
        jdbc.update("merge into versioned_item (sku, pieces, version) values ('pen', 10, 0)");
        log.start();
        logger.setLevel(Level.DEBUG); // a failed inspection must not pass for correct code
        logger.addAppender(log);
    }

    @AfterEach
    void detachLog() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    @Test
    void entityLoadedEarlierInTheRequestIsReportedOnce() {
        Consumer<Locked> request = locked -> inView(() -> {
            item("pen");
            locked.stock("pen", () -> item("pen").pieces--);
        });

        assertThat(logOf(request.andThen(request)))
                .singleElement()
                .asString()
                .contains(LockProblem.DATA_READ_BEFORE_LOCK.tag(), "Lock 'stock'", "Locked.stock", Item.class.getName())
                .contains(
                        "open-in-view=false", "EntityManager.flush and then refresh or clear", "before the first read");
    }

    @Test
    void entityLoadedByTheEnclosingTransactionIsReported() {
        assertThat(logInTransaction(locked -> {
                    item("pen");
                    locked.stock("pen", () -> item("pen").pieces--);
                }))
                .singleElement()
                .asString()
                .contains(Item.class.getName());
    }

    @Test
    void entityThatIsFlushedAndThenClearedIsReported() {
        assertThat(logInTransaction(locked -> {
                    item("pen");
                    locked.stock("pen", () -> {
                        item("pen").pieces--;
                        entities.flush();
                        entities.clear();
                    });
                }))
                .singleElement()
                .asString()
                .contains(Item.class.getName());
    }

    @Test
    void entityLoadedBeforeAnOptimisticCallIsReported() {
        assertThat(logOf(locked -> inView(() -> {
                    item("pen");
                    locked.optimistic(() -> item("pen").pieces--);
                })))
                .singleElement()
                .asString()
                .contains("Lock 'price'");
    }

    @Test
    void underAnotherLockOnlyTheEntityOfTheKeyIsReported() {
        assertThat(logOf(locked -> locked.order(() -> {
                    item("ink");
                    locked.stock("pen", () -> item("ink").pieces--);
                })))
                .isEmpty();
        assertThat(logOf(locked -> locked.order(() -> {
                    item("pen");
                    locked.stock("pen", () -> item("pen").pieces--);
                })))
                .singleElement()
                .asString()
                .contains("Lock 'stock'");
    }

    @Test
    void remediesForEntitiesAreNotReported() {
        assertThat(logOf(locked -> {
                    inView(() -> locked.stock("pen", () -> item("pen").pieces--));
                    for (Runnable reload : List.<Runnable>of(() -> entities.refresh(item("pen")), entities::clear)) {
                        inView(() -> {
                            item("pen");
                            jdbc.update("update item set pieces = pieces - 1");
                            locked.stock("pen", () -> {
                                reload.run();
                                item("pen").pieces--;
                            });
                        });
                    }
                    inView(() -> {
                        VersionedItem item = entities.find(VersionedItem.class, "pen");
                        locked.stock("pen", () -> item.pieces--);
                    });
                }))
                .isEmpty();
        assertThat(items.pieces("pen")).isEqualTo(5);
    }

    @Test
    void flushBeforeReloadingKeepsTheChangesOfTheEnclosingTransaction() {
        List<Consumer<String>> reloads = List.of(sku -> entities.refresh(item(sku)), sku -> entities.clear());

        assertThat(logOf(locked -> reloads.forEach(reload -> inTransaction(() -> {
                    item("pen");
                    jdbc.update("update item set pieces = pieces - 1 where sku = 'pen'");
                    for (String sku : List.of("pen", "pen", "ink")) {
                        locked.stock(sku, () -> {
                            entities.flush();
                            reload.accept(sku);
                            item(sku).pieces--;
                        });
                    }
                }))))
                .isEmpty();
        assertThat(items.pieces("pen")).isEqualTo(4);
        assertThat(items.pieces("ink")).isEqualTo(8);
    }

    @Test
    void entityThatTheLockedMethodDoesNotChangeIsNotReported() {
        assertThat(logInTransaction(locked -> {
                    item("pen").pieces--;
                    Item changedLater = item("ink");
                    locked.stock("pen", entities::flush);
                    changedLater.pieces--;
                }))
                .isEmpty();
    }

    @Test
    void entityThatIsNewOrHasARowLockIsNotReported() {
        assertThat(logInTransaction(locked -> {
                    Item created = new Item();
                    created.sku = "pad";
                    entities.persist(created);
                    entities.flush();
                    entities.find(Item.class, "pen", LockModeType.PESSIMISTIC_WRITE);
                    locked.stock("pen", () -> {
                        created.pieces++;
                        item("pen").pieces--;
                    });
                }))
                .isEmpty();
    }

    @Test
    void reentrantCallIsNotReported() {
        assertThat(logOf(locked -> locked.stock("pen", () -> {
                    item("pen");
                    items.pieces("pen");
                    locked.stock("pen", () -> {
                        item("pen").pieces--;
                        take("pen");
                    });
                })))
                .isEmpty();
    }

    @Test
    void myBatisResultCachedByTheEnclosingTransactionIsReported() {
        assertThat(logInTransaction(locked -> {
                    items.pieces("pen");
                    locked.stock("pen", () -> take("pen"));
                }))
                .singleElement()
                .asString()
                .contains("Lock 'stock'", "Items.pieces", "clearCache", "local-cache-scope=statement");
    }

    @Test
    void myBatisKeepsItsCache() {
        assertThat(logInTransaction(locked -> {
                    items.pieces("pen");
                    jdbc.update("update item set pieces = 3");
                    locked.stock("pen", () -> assertThat(items.pieces("pen")).isEqualTo(10));
                    assertThat(items.pieces("pen")).isEqualTo(10);
                }))
                .isEmpty();
    }

    @Test
    void correctUsesOfMyBatisAreNotReported() {
        VersionedItems otherMapper = session.getMapper(VersionedItems.class);
        List<Runnable> uses = List.of(
                () -> {
                    session.clearCache();
                    take("pen");
                },
                () -> items.set("pen", items.currentPieces("pen") - 1),
                () -> {
                    items.pieces("ink");
                    take("ink");
                },
                () -> otherMapper.set(items.pieces("pen")));

        assertThat(logOf(locked -> uses.forEach(use -> inTransaction(() -> {
                    items.pieces("pen");
                    locked.stock("pen", use);
                }))))
                .isEmpty();
    }

    private Item item(String sku) {
        return entities.find(Item.class, sku);
    }

    private void take(String sku) {
        items.set(sku, items.pieces(sku) - 1);
    }

    private List<String> logInTransaction(Consumer<Locked> work) {
        return logOf(locked -> inTransaction(() -> work.accept(locked)));
    }

    private List<String> logOf(Consumer<Locked> work) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistlockAutoConfiguration.class,
                        DistlockAdviceAutoConfiguration.class,
                        DistlockTransactionAutoConfiguration.class))
                .withPropertyValues("distlock.store=memory", "distlock.wait-time=1m")
                .withUserConfiguration(Transactions.class)
                .withBean(JpaTransactionManager.class, () -> new JpaTransactionManager(factory))
                .withBean(Locked.class)
                .run(context -> work.accept(context.getBean(Locked.class)));
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private static void inTransaction(Runnable work) {
        new TransactionTemplate(new JpaTransactionManager(factory)).executeWithoutResult(status -> work.run());
    }

    private static void inView(Runnable handler) {
        OpenEntityManagerInViewInterceptor openInView = new OpenEntityManagerInViewInterceptor();
        openInView.setEntityManagerFactory(factory);
        ServletWebRequest request = new ServletWebRequest(new MockHttpServletRequest());
        openInView.preHandle(request);
        try {
            handler.run();
        } finally {
            openInView.afterCompletion(request, null);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement
    static class Transactions {}

    static class Locked {

        @DistributedLock(name = "stock", key = "#sku")
        @Transactional
        public void stock(String sku, Runnable work) {
            work.run();
        }

        @DistributedLock("order")
        @Transactional
        public void order(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "price", mode = LockMode.OPTIMISTIC)
        @Transactional
        public void optimistic(Runnable work) {
            work.run();
        }
    }

    @Entity(name = "item")
    static class Item {

        @Id
        String sku;

        int pieces;
    }

    @Entity(name = "versioned_item")
    static class VersionedItem {

        @Id
        String sku;

        int pieces;

        @Version
        int version;
    }

    interface Items {

        @Select("select pieces from item where sku = #{sku}")
        int pieces(String sku);

        @Select("select pieces from item where sku = #{sku}")
        @Options(flushCache = Options.FlushCachePolicy.TRUE)
        int currentPieces(String sku);

        @Update("update item set pieces = #{pieces} where sku = #{sku}")
        void set(String sku, int pieces);
    }

    interface VersionedItems {

        @Update("update versioned_item set pieces = #{pieces}")
        void set(int pieces);
    }

    @Intercepts(
            @Signature(
                    type = Executor.class,
                    method = "update",
                    args = {MappedStatement.class, Object.class}))
    static class ApplicationPlugin implements Interceptor {

        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            return invocation.proceed();
        }
    }
}
