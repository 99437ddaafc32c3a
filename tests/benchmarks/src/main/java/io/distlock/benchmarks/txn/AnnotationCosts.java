package io.distlock.benchmarks.txn;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.benchmarks.measure.Throughput;
import io.distlock.devservers.PostgresNode;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import java.sql.Connection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.ObjIntConsumer;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** One method with and without {@code @Idempotent} and a business key. It runs one statement and waits for no disk, which is the worst case. */
public final class AnnotationCosts implements Subject {

    private static final Duration TURN = Duration.ofMillis(50);
    private static final int THREADS_MAX = 8;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Deposits.class)
    static class Bank {}

    @Transactional
    static class Deposits {

        private final JdbcTemplate jdbc;

        Deposits(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        public int plain(UUID request, int account) {
            return jdbc.update("update account set balance = balance + 1 where id = ?", account);
        }

        @Idempotent(key = "#request")
        public int idempotent(UUID request, int account) {
            return plain(request, account);
        }

        @DistributedTransaction
        public int distributed(UUID request, int account) {
            return plain(request, account);
        }

        @DistributedTransaction(businessKey = "#request")
        public int named(UUID request, int account) {
            return plain(request, account);
        }
    }

    @Override
    public void compare(Comparison comparison) throws Exception {
        try (PostgresNode postgres = PostgresNode.start(Map.of("fsync", "off", "max_prepared_transactions", "10"));
                ConfigurableApplicationContext application = start(postgres)) {
            try (Connection connection = postgres.dataSource().getConnection()) {
                Account.create(connection);
            }
            Deposits deposits = application.getBean(Deposits.class);
            compare(comparison, "@Idempotent", deposits::plain, deposits::idempotent);
            compare(comparison, "businessKey", deposits::distributed, deposits::named);
        }
    }

    private static void compare(
            Comparison comparison, String feature, ObjIntConsumer<UUID> without, ObjIntConsumer<UUID> with)
            throws Exception {
        for (int threads : new int[] {THREADS_MAX, 1}) {
            String title = feature + (threads == 1 ? ", 1 thread" : ", %d threads".formatted(threads));
            if (comparison.includes(title)) {
                Map<String, Measurement> contenders = new LinkedHashMap<>();
                contenders.put("without it", calls(without, threads));
                contenders.put(Comparison.DISTLOCK, calls(with, threads));
                comparison.inTurnsOf(TURN).run(title, "transactions/s", contenders);
            }
        }
    }

    private static Measurement calls(ObjIntConsumer<UUID> method, int threads) {
        return new Throughput(1, threads, (client, thread) -> method.accept(UUID.randomUUID(), thread))::take;
    }

    private static ConfigurableApplicationContext start(PostgresNode postgres) {
        return Applications.of(Bank.class)
                .properties(
                        "spring.application.name=bank",
                        "server.port=0",
                        "spring.datasource.url=" + postgres.jdbcUrl(),
                        "spring.datasource.username=" + postgres.username(),
                        "distlock.store=memory",
                        "distlock.initialize-schema=always",
                        "distlock.txn.services=bank",
                        "distlock.txn.secret=" + UUID.randomUUID(),
                        "distlock.txn.idempotency.enabled=true")
                .run();
    }
}
