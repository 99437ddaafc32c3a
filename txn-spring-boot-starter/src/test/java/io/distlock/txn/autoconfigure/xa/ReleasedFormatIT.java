package io.distlock.txn.autoconfigure.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.transport.CommandSender;
import io.distlock.txn.transport.OutgoingBranch;
import io.distlock.txn.transport.ServiceBranches;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The outcome marker of a released version: the current version writes the same, and leaves it to the instance that needs it. */
@ParameterizedClass
@MethodSource("formats")
@Tag("database")
class ReleasedFormatIT {

    private static final String DELIVERY = "(?<=:1[.])[0-9]+(?=')";

    private static DatabaseServer server;

    @Parameter(0)
    int format;

    @Parameter(1)
    String platform;

    private StoredRecords released;

    static Stream<Arguments> formats() {
        return DatabaseServer.platforms().stream().map(platform -> Arguments.of(1, platform));
    }

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @BeforeEach
    void readReleased() {
        released = StoredRecords.released(format, "markers-" + platform, this::write);
    }

    @Test
    void currentVersionWritesTheSame() {
        assertThat(write().form(DELIVERY)).hasSize(1).isEqualTo(released.form(DELIVERY));
    }

    @Test
    void releasedTableIsUsedAndItsMarkerIsKept() {
        ServiceDatabase database = ServiceDatabase.create(server, platform);
        SqlRecords.load(database.dataSource(), released);
        database.jdbc().update("UPDATE distlock_txn_branch SET updated_at = CURRENT_TIMESTAMP");
        List<String> loaded = database.branches().lines();

        instance(database).run(context -> {
            assertThat(readInAfterCommit(context, database).lines()).hasSize(loaded.size() + 1);

            await().atMost(TestTimeout.LIMIT)
                    .untilAsserted(() -> assertThat(database.branches().lines()).isEqualTo(loaded));
        });
    }

    private StoredRecords write() {
        ServiceDatabase database = ServiceDatabase.create(server, platform);
        CompletableFuture<StoredRecords> written = new CompletableFuture<>();
        instance(database).run(context -> written.complete(readInAfterCommit(context, database)));
        return written.join();
    }

    /** A marker exists from the commit of a call until its callbacks have run. */
    private static StoredRecords readInAfterCommit(ApplicationContext context, ServiceDatabase database)
            throws Exception {
        database.jdbc().execute("CREATE TABLE entry (id INT PRIMARY KEY)");
        CompletableFuture<StoredRecords> read = new CompletableFuture<>();
        callSelf(context, () -> context.getBean(TransactionOperations.class).execute(status -> {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    read.complete(database.branches());
                }
            });
            return context.getBean(JdbcTemplate.class).update("INSERT INTO entry VALUES (1)") == 1;
        }));
        assertThat(read).succeedsWithin(TestTimeout.LIMIT);
        return read.join();
    }

    private static void callSelf(ApplicationContext context, Callable<Boolean> handler) throws Exception {
        ServiceBranches branches = context.getBean(ServiceBranches.class);
        context.getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT), () -> {
                    OutgoingBranch call = branches.open(ServiceDatabase.SERVICE, "order", false)
                            .orElseThrow();
                    ServiceBranches.Handled handled = CompletableFuture.supplyAsync(
                                    () -> branches.handle("order", List.of(call.context()), List.of(), handler))
                            .join();
                    assertThat(handled.failure()).isEmpty();
                    call.responded(true, "OK", handled.vote().stream().toList(), List.of());
                    return true;
                });
    }

    private static ApplicationContextRunner instance(ServiceDatabase database) {
        return database.instance()
                .withPropertyValues("distlock.txn.xa.enabled=true")
                .withBean(CommandsToSelf.class);
    }

    record CommandsToSelf(ObjectProvider<ServiceBranches> branches) implements CommandSender {

        @Override
        public boolean reaches(String service) {
            return true;
        }

        @Override
        public RemoteCalls.Answer send(String service, RemoteCalls.Order command, Duration timeout) {
            return branches.getObject().execute(command);
        }
    }
}
