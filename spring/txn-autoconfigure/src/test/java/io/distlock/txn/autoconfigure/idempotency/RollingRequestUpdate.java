package io.distlock.txn.autoconfigure.idempotency;

import static io.distlock.txn.autoconfigure.idempotency.InvoiceApplication.ANONYMOUS;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.ReleasedBuild;
import io.distlock.devservers.WorkerEvent;
import io.distlock.devservers.WorkerProcess;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.idempotency.InvoiceApplication.Response;
import java.io.File;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A released and a current instance replay each other's requests. Only {@code tests/compatibility/released} runs it. */
@Tag("database")
class RollingRequestUpdate {

    private static final String ANN = "ann@north";

    private static DatabaseServer server;
    private static WorkerProcess old;
    private static WorkerProcess current;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
        String url = ServiceDatabase.create(server, server.platform()).url();
        Path build = Path.of(System.getProperty("released.build"));
        JavaCommand today = JavaCommand.of(RequestWorker.class);
        JavaCommand released = ReleasedBuild.withModulesOf(build, today);
        String withTests = released.classPath() + File.pathSeparator + Path.of("target", "test-classes");

        old = WorkerProcess.launch("old-requests", released.withClassPath(withTests), url);
        assertThat(old.await("ready", "worker").value("location")).startsWith(build.toString());
        current = WorkerProcess.launch("new-requests", today, url);
        current.awaitReady();
    }

    @AfterAll
    static void stop() {
        for (WorkerProcess worker : new WorkerProcess[] {old, current}) {
            if (worker != null) {
                worker.close();
            }
        }
        server.close();
    }

    /** The last two gain a field of their key with the upgrade. */
    @ParameterizedTest
    @CsvSource({
        "elastic, elastic, " + ANONYMOUS,
        "elastic, elastic, " + ANN,
        "principal, principal, " + ANN,
        "key, key, " + ANN,
        "extended-key, extended-key, " + ANN,
        "key, extended-key, " + ANN,
        "key, extended-key, " + ANONYMOUS
    })
    void eachVersionReplaysTheRequestsOfTheOther(String onOld, String onCurrent, String user) {
        String one = UUID.randomUUID().toString();
        String another = UUID.randomUUID().toString();
        Response byOld = post(old, onOld, one, user);
        Response byCurrent = post(current, onCurrent, another, user);

        assertThat(byOld.status()).isEqualTo(200);
        assertThat(byCurrent.status()).isEqualTo(200);
        for (int repeat = 0; repeat < 2; repeat++) {
            assertThat(post(current, onCurrent, one, user)).isEqualTo(byOld);
            assertThat(post(old, onOld, one, user)).isEqualTo(byOld);
            assertThat(post(old, onOld, another, user)).isEqualTo(byCurrent);
            assertThat(post(current, onCurrent, another, user)).isEqualTo(byCurrent);
        }
    }

    @Test
    void requestOfAnotherUserRunsOnNeitherVersion() {
        Response first = post(current, "principal", "a", ANN);

        for (WorkerProcess worker : new WorkerProcess[] {old, current}) {
            assertThat(post(worker, "principal", "a", "bob@north").status()).isEqualTo(422);
            assertThat(post(worker, "principal", "a", "ann@south").status()).isEqualTo(422);
        }
        assertThat(post(old, "principal", "a", ANN)).isEqualTo(first);
    }

    private static Response post(WorkerProcess worker, String form, String key, String user) {
        String id = UUID.randomUUID().toString();
        worker.send(id, "/%s/%s".formatted(form, key), user);
        WorkerEvent done = worker.await("done", id);
        return new Response((int) done.number("status"), done.value("body"));
    }
}
