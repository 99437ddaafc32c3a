package io.distlock.benchmarks.txn;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.benchmarks.measure.Throughput;
import io.distlock.devservers.PostgresNode;
import java.sql.Connection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/**
 * A plain {@code @Transactional} method with and without joined connections. It runs one statement and waits for no disk, so that any
 * overhead has the greatest effect. A second application without distlock shows the error of the measurement.
 */
public final class UnannotatedMethod implements Subject {

    /** The speed of a machine drifts by more than the difference in question, so the turns must be close together. */
    private static final Duration TURN = Duration.ofMillis(50);

    private static final int THREADS_MAX = 8;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Deposits.class)
    static class Bank {}

    static class Deposits {

        private final JdbcTemplate jdbc;

        Deposits(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public void deposit(int account) {
            jdbc.update("update account set balance = balance + 1 where id = ?", account);
        }
    }

    @Override
    public void compare(Comparison comparison) throws Exception {
        try (PostgresNode postgres = PostgresNode.start(Map.of("fsync", "off", "max_prepared_transactions", "10"));
                ConfigurableApplicationContext plain = start(Applications.withoutDistlock(Bank.class), postgres);
                ConfigurableApplicationContext joined = start(withDistlock(), postgres);
                ConfigurableApplicationContext control = start(Applications.withoutDistlock(Bank.class), postgres)) {
            if (!hasJoinedPool(joined) || hasJoinedPool(plain)) {
                throw new IllegalStateException("Only the application with distlock must have joined connections");
            }
            try (Connection connection = postgres.dataSource().getConnection()) {
                Account.create(connection);
            }
            for (int threads : new int[] {THREADS_MAX, 1}) {
                String title = threads == 1 ? "1 thread" : threads + " threads";
                if (comparison.includes(title)) {
                    Map<String, Measurement> contenders = new LinkedHashMap<>();
                    contenders.put("without distlock", deposits(plain, threads));
                    contenders.put(Comparison.DISTLOCK, deposits(joined, threads));
                    contenders.put("without distlock, again", deposits(control, threads));
                    comparison.inTurnsOf(TURN).run(title, "transactions/s", contenders);
                }
            }
        }
    }

    private static SpringApplicationBuilder withDistlock() {
        return Applications.of(Bank.class)
                .properties(
                        "distlock.store=memory",
                        "distlock.txn.services=bank",
                        "distlock.txn.secret=" + UUID.randomUUID());
    }

    private static ConfigurableApplicationContext start(SpringApplicationBuilder application, PostgresNode postgres) {
        return application
                .properties(
                        "spring.application.name=bank",
                        "server.port=0",
                        "spring.datasource.url=" + postgres.jdbcUrl(),
                        "spring.datasource.username=" + postgres.username(),
                        "spring.datasource.hikari.maximum-pool-size=" + THREADS_MAX)
                .run();
    }

    private static boolean hasJoinedPool(ConfigurableApplicationContext application) {
        return AopUtils.isAopProxy(application.getBean(DataSource.class));
    }

    private static Measurement deposits(ConfigurableApplicationContext application, int threads) {
        Deposits deposits = application.getBean(Deposits.class);
        return new Throughput(1, threads, (client, thread) -> deposits.deposit(thread))::take;
    }
}
