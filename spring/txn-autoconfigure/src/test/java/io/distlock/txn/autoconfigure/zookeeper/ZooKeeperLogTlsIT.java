package io.distlock.txn.autoconfigure.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperTls;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.RecordingParticipant;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A real server that wants to see a certificate. */
class ZooKeeperLogTlsIT {

    @TempDir
    private static Path certificates;

    private static ZooKeeperTls server;

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    SslAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionZooKeeperAutoConfiguration.class))
            .withPropertyValues(
                    "distlock.txn.log.zookeeper.connect-string=" + server.connectString(),
                    "distlock.txn.log.zookeeper.auth.credentials=orders:secret",
                    // the first connection of a process over TLS takes long on a busy machine
                    "distlock.txn.log.zookeeper.command-timeout=30s",
                    "distlock.txn.shutdown-timeout=0s");

    @BeforeAll
    static void start() {
        server = ZooKeeperTls.start(certificates);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void transactionsCommitOverTls() {
        RecordingParticipant stock = new RecordingParticipant("stock");
        runner.withPropertyValues(server.bundle("log"))
                .withPropertyValues("distlock.txn.log.zookeeper.ssl.bundle=log")
                .withBean(RecordingParticipant.class, () -> stock)
                .run(context -> {
                    TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);

                    coordinator.execute(TransactionOptions.of("order"), () -> {
                        stock.work(coordinator);
                        return "done";
                    });

                    assertThat(stock.calls).containsExactly("prepare", "commit");
                });
    }

    /** Negative control: a plain connection to the port of TLS. */
    @Test
    void withoutTlsTheLogDoesNotAnswer() {
        runner.withPropertyValues("distlock.txn.log.zookeeper.command-timeout=500ms")
                .run(context -> assertThat(context.getBean(TransactionEngines.class)
                                .engine("")
                                .log()
                                .ping()
                                .toCompletableFuture())
                        .failsWithin(TestTimeout.SECONDS, TimeUnit.SECONDS));
    }
}
