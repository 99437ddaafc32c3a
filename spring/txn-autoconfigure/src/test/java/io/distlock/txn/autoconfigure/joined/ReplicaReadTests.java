package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.notes;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import io.distlock.txn.autoconfigure.joined.JoinedDataSourcesTests.Router;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A replica gets a branch's writes only after the outcome, however short its lag is. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class ReplicaReadTests {

    private static final String WARNING = JoinedProblem.READ_ON_OTHER_POOL.tag();

    private final DataSource primary = database();
    private final DataSource replica = database();
    private final ApplicationContextRunner service = JoinedApplication.runner().withUserConfiguration(Manager.class);

    @Test
    void readOnlyDataSourceAfterAWriteIsReported(CapturedOutput output) {
        LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(primary);
        lazy.setReadOnlyDataSource(replica);

        service.withBean("dataSource", DataSource.class, () -> lazy)
                .run(context -> commit(context, () -> {
                    PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
                    readOnly(manager, lazy);
                    insert(lazy, "a");
                    assertThat(output).doesNotContain(WARNING);

                    readOnly(manager, lazy);
                }));

        assertThat(output).contains(WARNING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "dataSource.west"})
    void readOnlyRouteAfterAWriteIsReported(String exempt, CapturedOutput output) {
        service.withBean("dataSource", Router.class, () -> new Router(primary, replica))
                .withPropertyValues("distlock.txn.xa.non-xa-data-sources=" + exempt)
                .run(context -> commit(context, () -> {
                    PlatformTransactionManager manager = context.getBean(PlatformTransactionManager.class);
                    Router router = context.getBean(Router.class);
                    router.select("west");
                    readOnly(manager, router);
                    router.select("east");
                    insert(router, "a");
                    readOnly(manager, router);
                    assertThat(output).doesNotContain(WARNING);

                    router.select("west");
                    readOnly(manager, router);
                }));

        assertThat(output).contains(WARNING);
    }

    private static void readOnly(PlatformTransactionManager manager, DataSource dataSource) {
        TransactionTemplate local = new TransactionTemplate(manager);
        local.setReadOnly(true);
        local.executeWithoutResult(status -> notes(dataSource));
    }

    static class Manager {

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }
}
