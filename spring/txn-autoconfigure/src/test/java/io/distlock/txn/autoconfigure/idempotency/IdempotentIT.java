package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.devservers.DatabaseServer;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

@Tag("database")
class IdempotentIT extends IdempotentContract {

    private static DatabaseServer server;

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    ServiceDatabase createDatabase() {
        return ServiceDatabase.create(server, server.platform());
    }
}
