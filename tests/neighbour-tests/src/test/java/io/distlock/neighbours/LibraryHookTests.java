package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.ChangedLibrary;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.redis.DistlockRedisAutoConfiguration;
import io.distlock.spring.LibraryHook;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import java.util.concurrent.Callable;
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

@ExtendWith(OutputCaptureExtension.class)
class LibraryHookTests {

    private static final String TAG = ConfigProblem.LIBRARY_INTERNALS.tag();

    private final Problems problems = Problems.withDefaults();

    @ParameterizedTest
    @EnumSource
    void supportedOrAbsentLibraryIsNotReported(LibraryHook hook, CapturedOutput output) {
        hook.check(getClass().getClassLoader(), problems);
        hook.check(ClassLoader.getPlatformClassLoader(), problems);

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
        hook.check(ChangedLibrary.without(declaringClass, hook.member), problems);

        assertThat(output).contains(TAG, hook.member);
    }

    @Test
    void removedClassIsReported(CapturedOutput output) {
        LibraryHook.ENTITY_CACHE.check(new FilteredClassLoader(LibraryHook.ENTITY_CACHE.owner), problems);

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

        LibraryHook.ENTITY_CACHE.check(broken, problems);

        assertThat(output).doesNotContain(TAG);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(names = {"DYNAMIC_TRANSACTION", "REDISSON_CLIENT"})
    void strictApplicationStartsWithOneWarning(LibraryHook hook, CapturedOutput output) throws Exception {
        assertThat(ChangedLibrary.without(hook.owner, hook.member).run(Startup.class))
                .isEqualTo("started");

        assertThat(output).containsOnlyOnce(TAG).contains(hook.owner + "#" + hook.member);
    }

    static final class Startup implements Callable<String> {

        @Override
        public String call() {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistlockAutoConfiguration.class,
                            DistlockRedisAutoConfiguration.class,
                            DistributedTransactionAutoConfiguration.class))
                    .withPropertyValues(
                            "distlock.store=memory",
                            "distlock.txn.log.type=memory",
                            "distlock.txn.log.memory.allowed=true")
                    .run(context -> assertThat(context).hasNotFailed());
            return "started";
        }
    }
}
