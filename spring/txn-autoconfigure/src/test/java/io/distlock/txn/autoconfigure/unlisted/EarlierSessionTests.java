package io.distlock.txn.autoconfigure.unlisted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What others than Spring bind to the thread, such as a session of MyBatis, before local work joins a distributed transaction. */
@Tag("slow")
class EarlierSessionTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class))
            .withUserConfiguration(Application.class)
            .withPropertyValues(
                    "test.database=jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()),
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true");

    @Test
    void mapperThatHasReadBeforeWritesInTheLocalTransaction() {
        run((work, context) -> {
            Entries entries = mapper(context, ExecutorType.SIMPLE);

            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(() -> work.distributed(() -> {
                        assertThat(entries.names()).isEmpty();
                        work.local(() -> entries.insert("a"));
                        throw new IllegalStateException("no");
                    }));

            assertThat(work.seenByOthers()).isEmpty();
        });
    }

    @Test
    void mapperThatHasReadBeforeCommitsWithTheLocalTransaction() {
        run((work, context) -> {
            Entries entries = mapper(context, ExecutorType.SIMPLE);

            work.distributed(() -> {
                entries.names();
                work.local(() -> entries.insert("a"));
                assertThat(work.seenByOthers()).isEmpty();
                work.local(() -> assertThat(entries.names()).containsExactly("a"));
            });

            assertThat(work.seenByOthers()).containsExactly("a");
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interceptorCanBeginTheLocalTransaction(boolean hasReadBefore) {
        run((work, context) -> {
            Entries entries = mapper(context, ExecutorType.SIMPLE);
            context.getBean(SqlSessionFactory.class)
                    .getConfiguration()
                    .addInterceptor(new BeforeUpdate(() -> work.local(entries::names)));

            work.distributed(() -> {
                if (hasReadBefore) {
                    entries.names();
                }
                entries.insert("a");
                work.local(() -> entries.insert("b"));
            });

            assertThat(work.seenByOthers()).containsExactly("a", "b");
        });
    }

    @Test
    void batchesOfBothSessionsAreWritten() {
        run((work, context) -> {
            Entries entries = mapper(context, ExecutorType.BATCH);

            work.distributed(() -> {
                entries.insert("before");
                work.local(() -> entries.insert("local"));
            });

            assertThat(work.seenByOthers()).containsExactlyInAnyOrder("before", "local");
        });
    }

    /** As a buffer of events that are written when the transaction commits. */
    @Test
    void synchronizationThatWritesAtCommitTakesPartInLocalTransaction() {
        run((work, context) -> {
            work.distributed(() -> {
                Buffer.add(work, "before");
                work.local(() -> Buffer.add(work, "local"));
                Buffer.add(work, "after");
            });
            assertThat(work.seenByOthers()).containsExactlyInAnyOrder("before", "local", "after");

            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(() -> work.distributed(() -> {
                        Buffer.add(work, "lost");
                        work.local(() -> Buffer.add(work, "lost, too"));
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public int getOrder() {
                                return LOWEST_PRECEDENCE;
                            }

                            @Override
                            public void beforeCommit(boolean readOnly) {
                                throw new IllegalStateException("no");
                            }
                        });
                    }));
            assertThat(work.seenByOthers()).containsExactlyInAnyOrder("before", "local", "after");
        });
    }

    private static Entries mapper(ApplicationContext context, ExecutorType type) {
        return new SqlSessionTemplate(context.getBean(SqlSessionFactory.class), type).getMapper(Entries.class);
    }

    private void run(Behaviour behaviour) {
        runner.run(context -> {
            LocalWork work = new LocalWork(context);
            work.createTable();
            behaviour.check(work, context);
            assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
            assertThat(TransactionSynchronizationManager.isSynchronizationActive())
                    .isFalse();
            assertThat(context.getBean(HikariDataSource.class)
                            .getHikariPoolMXBean()
                            .getActiveConnections())
                    .isZero();
        });
    }

    private interface Behaviour {

        void check(LocalWork work, ApplicationContext context);
    }

    @Intercepts(
            @Signature(
                    type = Executor.class,
                    method = "update",
                    args = {MappedStatement.class, Object.class}))
    private record BeforeUpdate(Runnable action) implements Interceptor {

        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            action.run();
            return invocation.proceed();
        }
    }

    interface Entries {

        @Select("SELECT name FROM entry ORDER BY id")
        List<String> names();

        @Insert("INSERT INTO entry (name) VALUES (#{name})")
        void insert(String name);
    }

    private static final class Buffer implements TransactionSynchronization {

        private final LocalWork work;
        private final List<String> names = new ArrayList<>();

        Buffer(LocalWork work) {
            this.work = work;
        }

        static void add(LocalWork work, String name) {
            if (!TransactionSynchronizationManager.hasResource(Buffer.class)) {
                Buffer buffer = new Buffer(work);
                TransactionSynchronizationManager.bindResource(Buffer.class, buffer);
                TransactionSynchronizationManager.registerSynchronization(buffer);
            }
            current().names.add(name);
        }

        private static Buffer current() {
            return (Buffer) TransactionSynchronizationManager.getResource(Buffer.class);
        }

        @Override
        public void suspend() {
            TransactionSynchronizationManager.unbindResource(Buffer.class);
        }

        @Override
        public void resume() {
            TransactionSynchronizationManager.bindResource(Buffer.class, this);
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            assertThat(current()).isSameAs(this);
            names.forEach(work::insert);
        }

        @Override
        public void afterCompletion(int status) {
            assertThat(TransactionSynchronizationManager.unbindResource(Buffer.class))
                    .isSameAs(this);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Application {

        @Bean
        HikariDataSource dataSource(Environment environment) {
            HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(environment.getRequiredProperty("test.database"));
            pool.setUsername("sa");
            pool.setPassword("");
            return pool;
        }

        @Bean
        SqlSessionFactoryBean sqlSessionFactory(DataSource dataSource) {
            SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
            factory.setDataSource(dataSource);
            org.apache.ibatis.session.Configuration configuration = new org.apache.ibatis.session.Configuration();
            configuration.addMapper(Entries.class);
            factory.setConfiguration(configuration);
            return factory;
        }
    }
}
