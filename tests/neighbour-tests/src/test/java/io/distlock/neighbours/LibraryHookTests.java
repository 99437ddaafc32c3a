package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.ChangedLibrary;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.redis.DistlockRedisAutoConfiguration;
import io.distlock.spring.LibraryHook;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

@ExtendWith(OutputCaptureExtension.class)
class LibraryHookTests {

    private static final String TAG = ConfigProblem.CHANGED_LIBRARY.tag();

    private final Problems problems = Problems.withDefaults();

    @ParameterizedTest
    @EnumSource
    void supportedOrAbsentLibraryIsNotReported(LibraryHook hook, CapturedOutput output) {
        hook.check(getClass().getClassLoader(), problems, () -> false);
        hook.check(ClassLoader.getPlatformClassLoader(), problems, () -> false);

        assertThat(output).doesNotContain(TAG);
    }

    @ParameterizedTest
    @CsvSource({
        "SPRING_ROUTE, org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource",
        "DYNAMIC_ROUTE, com.baomidou.dynamic.datasource.ds.AbstractRoutingDataSource",
        "MYSQL_SESSION, com.mysql.cj.MysqlConnection",
        "MARIADB_SESSION, org.mariadb.jdbc.Connection"
    })
    void renamedMethodIsReported(LibraryHook hook, String declaringClass, CapturedOutput output) {
        hook.check(ChangedLibrary.without(declaringClass, hook.member), problems, () -> false);

        assertThat(output).contains(TAG, hook.member);
    }

    @Test
    void removedClassIsReported(CapturedOutput output) {
        LibraryHook.ENTITY_CACHE.check(new FilteredClassLoader(LibraryHook.ENTITY_CACHE.owner), problems, () -> false);

        assertThat(output).contains(TAG, "AbstractEntityPersister");
    }

    @Test
    void failureOfTheCheckIsNotReported(CapturedOutput output) {
        ClassLoader broken = new ClassLoader() {
            @Override
            public Class<?> loadClass(String name) {
                throw new IllegalAccessError(name);
            }
        };

        LibraryHook.ENTITY_CACHE.check(broken, problems, () -> false);

        assertThat(output).doesNotContain(TAG);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"DYNAMIC_ROUTE", "REDISSON_CLIENT"})
    void applicationThatDoesNotNeedTheMemberStartsWithOneWarning(LibraryHook hook, CapturedOutput output)
            throws Exception {
        assertThat(ChangedLibrary.without(hook.owner, hook.member).run(Startup.class))
                .isEmpty();

        assertThat(output).containsOnlyOnce(TAG).contains(hook.owner + "#" + hook.member);
    }

    @Tag("slow")
    @Test
    void routerWithoutItsSelectorIsRejected() throws Exception {
        LibraryHook hook = LibraryHook.SPRING_ROUTE;

        assertThat(ChangedLibrary.without(hook.owner, hook.member).run(WithRouter.class))
                .contains(ConfigProblem.LIBRARY_INTERNALS.tag(), hook.owner + "#" + hook.member, "Upgrade distlock");
    }

    @Test
    void supportedRouterPasses() {
        assertThat(new WithRouter().call()).isEmpty();
    }

    @Tag("slow")
    @Test
    void driverWithoutItsSessionIdIsRejectedOnlyWithFailover() throws Exception {
        assertThat(ChangedLibrary.without("com.mysql.cj.MysqlConnection", "getId")
                        .run(WithDriver.class))
                .startsWith("single: ; failover: ")
                .contains(ConfigProblem.LIBRARY_INTERNALS.tag());
    }

    /** Returns the message of the startup failure, or an empty text. */
    static class Startup implements Callable<String> {

        final ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistlockAutoConfiguration.class,
                        DistlockRedisAutoConfiguration.class,
                        DistributedTransactionAutoConfiguration.class))
                .withPropertyValues(
                        "distlock.store=memory",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true");

        @Override
        public String call() {
            return failureOf(runner);
        }

        static String failureOf(ApplicationContextRunner application) {
            StringBuilder message = new StringBuilder();
            application.run(context -> Optional.ofNullable(context.getStartupFailure())
                    .ifPresent(failure -> message.append(NestedExceptionUtils.getMostSpecificCause(failure))));
            return message.toString();
        }
    }

    static final class WithRouter extends Startup {

        @Override
        public String call() {
            return failureOf(runner.withBean(DataSource.class, () -> {
                IsolationLevelDataSourceRouter router = new IsolationLevelDataSourceRouter();
                router.setTargetDataSources(Map.of());
                return router;
            }));
        }
    }

    /** Has no data source, so nothing connects. */
    static final class WithDriver extends Startup {

        @Override
        public String call() {
            ApplicationContextRunner xa = runner.withPropertyValues("distlock.txn.xa.enabled=true");
            return "single: %s; failover: %s"
                    .formatted(
                            failureOf(xa.withPropertyValues("spring.datasource.url=jdbc:mysql://db-1/shop")),
                            failureOf(xa.withPropertyValues("spring.datasource.url=jdbc:mysql://db-1,db-2/shop")));
        }
    }
}
