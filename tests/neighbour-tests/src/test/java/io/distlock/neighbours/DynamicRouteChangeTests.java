package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.toolkit.DynamicDataSourceContextHolder;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Local work on dynamic-datasource, with the route set as {@code @DS} sets it. */
@Tag("slow")
class DynamicRouteChangeTests {

    private final DynamicRoutingDataSource router = new DynamicRoutingDataSource(List.of());

    @BeforeEach
    void createDatabases() {
        router.setPrimary("east");
        for (String name : List.of("east", "west", "cluster_1", "cluster_2")) {
            DataSource database =
                    new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
            new JdbcTemplate(database).execute("CREATE TABLE entry (id INT)");
            router.addDataSource(name, database);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"west", "cluster"})
    void writeToASecondDatabaseIsRejected(String second) {
        assertThatThrownBy(() -> writeTo("east", second))
                .isInstanceOf(TransactionRolledBackException.class)
                .hasMessageContaining(JoinedProblem.PREPARE_WITHOUT_SERVICES.tag());

        assertThat(rows("east")).isZero();
    }

    @Test
    void primaryIsTheSameRouteWithAndWithoutItsName() {
        writeTo("", "east");

        assertThat(rows("east")).isEqualTo(2);
    }

    @Test
    void writesToSeveralMembersOfAGroupAreRejected() {
        assertThatThrownBy(() -> writeTo("cluster", "cluster", "cluster"))
                .hasMessageContaining(JoinedProblem.PREPARE_WITHOUT_SERVICES.tag());

        assertThat(List.of(rows("cluster_1"), rows("cluster_2"))).containsOnly(0);
    }

    private void writeTo(String... routes) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistributedTransactionAutoConfiguration.class,
                        DistributedTransactionAdviceAutoConfiguration.class))
                .withBean(DataSource.class, () -> router)
                .withUserConfiguration(Manager.class)
                .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true")
                .run(context -> context.getBean(TransactionCoordinator.class)
                        .execute(TransactionOptions.of("order"), () -> {
                            for (String route : routes) {
                                write(context.getBean(JdbcTransactionManager.class), route);
                            }
                            return true;
                        }));
    }

    private static void write(JdbcTransactionManager manager, String route) {
        DynamicDataSourceContextHolder.push(route);
        try {
            new TransactionTemplate(manager)
                    .executeWithoutResult(status -> new JdbcTemplate(Objects.requireNonNull(manager.getDataSource()))
                            .update("INSERT INTO entry VALUES (1)"));
        } finally {
            DynamicDataSourceContextHolder.poll();
        }
    }

    private int rows(String name) {
        return new JdbcTemplate(router.getDataSource(name))
                .queryForList("SELECT id FROM entry")
                .size();
    }

    static class Manager {

        @Bean
        JdbcTransactionManager transactionManager(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }
}
