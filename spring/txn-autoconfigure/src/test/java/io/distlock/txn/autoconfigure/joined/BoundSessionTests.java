package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.notes;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.rollBack;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.joined.JoinedDataSourcesTests.Router;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.defaults.DefaultSqlSessionFactory;
import org.h2.jdbc.JdbcConnection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.util.function.ThrowingConsumer;

/** Outside local transactions, a connection or MyBatis session stays on the thread for exactly the call that obtained it. */
@Tag("slow")
class BoundSessionTests {

    private final DataSource east = database();
    private final DataSource west = database();
    private final ApplicationContextRunner service =
            JoinedApplication.runner().withBean("dataSource", Router.class, () -> new Router(east, west));

    /** As with PostgreSQL's COPY. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void writeThroughTheDriverFollowsTheRoute(boolean isLazy) {
        service.run(context -> {
            Router router = context.getBean(Router.class);
            DataSource used = isLazy ? new LazyConnectionDataSourceProxy(router) : router;

            commit(context, () -> List.of("east", "west").forEach(route -> {
                router.select(route);
                withConnection(used, connection -> insertOn(connection.unwrap(JdbcConnection.class), route));
            }));

            assertThat(notes(east)).containsExactly("east");
            assertThat(notes(west)).containsExactly("west");
        });
    }

    @Test
    void useWithoutAStatementDoesNotKeepTheRoute() {
        service.run(context -> {
            Router router = context.getBean(Router.class);

            commit(context, () -> {
                withConnection(router, Connection::getMetaData);
                router.select("west");
                insert(router, "a");
            });

            assertThat(notes(west)).containsExactly("a");
        });
    }

    @Test
    void exemptTargetDoesNotKeepTheRoute() {
        service.withPropertyValues("distlock.txn.xa.non-xa-data-sources=dataSource.east")
                .run(context -> {
                    Router router = context.getBean(Router.class);
                    Notes notes = new BeforeUpdate(any -> {}).mapperOn(router);

                    commit(context, () -> {
                        notes.insert("a");
                        router.select("west");
                        notes.insert("b");
                        insert(router, "c");
                    });

                    assertThat(notes(west)).containsExactly("b", "c");
                });
    }

    @Test
    void interceptorUsesAMapper() {
        service.run(context -> {
            Router router = context.getBean(Router.class);
            Notes notes = new BeforeUpdate(Notes::names).mapperOn(router);

            rollBack(context, () -> notes.insert("undone"));
            commit(context, () -> {
                notes.insert("a");
                router.select("west");
                notes.insert("b");
            });

            assertThat(notes(east)).containsExactly("a");
            assertThat(notes(west)).containsExactly("b");
        });
    }

    @Test
    void sessionOfARejectedCallIsClosed() {
        service.run(context -> {
            DataSource router = context.getBean(Router.class);
            BeforeUpdate denial = new BeforeUpdate(mapper -> {
                mapper.names();
                throw new IllegalStateException("denied");
            });
            Notes notes = denial.mapperOn(router);

            commit(context, () -> {
                assertThat(catchThrowable(() -> notes.insert("a"))).hasRootCauseMessage("denied");
                insert(router, "b");
            });

            assertThat(denial.executors).singleElement().matches(Executor::isClosed);
        });
    }

    @Test
    void heldConnectionDoesNotKeepTheRoute() {
        service.run(context -> {
            Router router = context.getBean(Router.class);

            commit(
                    context,
                    () -> withConnection(router, held -> {
                        insert(router, "a");
                        router.select("west");
                        insert(router, "b");
                    }));

            assertThat(notes(east)).containsExactly("a");
            assertThat(notes(west)).containsExactly("b");
        });
    }

    @Test
    void interceptorWithItsOwnRouteIsRejected() {
        service.run(context -> {
            Router router = context.getBean(Router.class);
            Notes notes = new BeforeUpdate(mapper -> {
                        router.select("west");
                        mapper.names();
                        router.select("east");
                    })
                    .mapperOn(router);

            assertThat(catchThrowable(() -> commit(context, () -> notes.insert("a"))))
                    .hasStackTraceContaining(JoinedProblem.ROUTE_CHANGED_IN_SESSION.tag());

            assertThat(notes(west)).isEmpty();
        });
    }

    private static void withConnection(DataSource dataSource, ThrowingConsumer<Connection> work) {
        new JdbcTemplate(dataSource).execute((ConnectionCallback<Boolean>) connection -> {
            work.accept(connection);
            return true;
        });
    }

    private static void insertOn(Connection connection, String name) {
        insert(new SingleConnectionDataSource(connection, true), name);
    }

    interface Notes {

        @Select("SELECT name FROM note")
        List<String> names();

        @Insert("INSERT INTO note VALUES (#{name})")
        void insert(String name);
    }

    /** Like a rule for data permissions. */
    @Intercepts(
            @Signature(
                    type = Executor.class,
                    method = "update",
                    args = {MappedStatement.class, Object.class}))
    private static final class BeforeUpdate implements Interceptor {

        private final Configuration configuration = new Configuration();
        private final SqlSessionFactory factory = new DefaultSqlSessionFactory(configuration);
        private final List<Executor> executors = new ArrayList<>();
        private final ThrowingConsumer<Notes> rule;

        BeforeUpdate(ThrowingConsumer<Notes> rule) {
            this.rule = rule;
        }

        Notes mapperOn(DataSource dataSource) {
            configuration.setEnvironment(new Environment("test", new SpringManagedTransactionFactory(), dataSource));
            configuration.addMapper(Notes.class);
            configuration.addInterceptor(this);
            return mapper();
        }

        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            executors.add((Executor) invocation.getTarget());
            rule.accept(mapper());
            return invocation.proceed();
        }

        private Notes mapper() {
            return new SqlSessionTemplate(factory).getMapper(Notes.class);
        }
    }
}
