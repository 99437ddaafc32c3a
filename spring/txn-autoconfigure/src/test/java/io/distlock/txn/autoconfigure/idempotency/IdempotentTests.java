package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.txn.autoconfigure.ServiceDatabase;
import java.util.UUID;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class IdempotentTests extends IdempotentContract {

    @Override
    ServiceDatabase createDatabase() {
        return new ServiceDatabase("h2", "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }
}
