package io.distlock.lock.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The contract on three real servers. */
@Tag("smoke")
class QuorumLockStoreIT extends QuorumLockStoreFixture {

    private static List<RedisServer> servers;
    private static Registers registers;

    @BeforeAll
    static void start() {
        servers = Stream.generate(
                        () -> RedisServer.start(RedisOptions.defaults().withAppendOnly()))
                .limit(3)
                .toList();
        registers =
                Registers.on(servers.stream().map(RedisServer::uri).toList()).bootstrap();
    }

    @AfterAll
    static void stop() {
        registers.close();
        servers.forEach(RedisServer::close);
    }

    @Override
    Registers registers() {
        return registers;
    }

    @Test
    void fullServersAreReportedUntilAWriteSucceeds() {
        Owner owner = owner("p1");
        LockStore own = storeOf(owner);
        assertThat(answer(own.warnings())).isEmpty();

        servers.forEach(server -> server.command("CONFIG", "SET", "maxmemory", "1"));
        try {
            assertThatThrownBy(() -> take(owner)).hasStackTraceContaining("The register of");
            // The engine releases after a failed attempt, which must not clear the warning.
            answer(own.release(key, owner, Duration.ZERO).handle((outcome, failure) -> true));
            assertThat(own.ping()).succeedsWithin(TestTimeout.LIMIT);
            assertThat(answer(own.warnings())).singleElement().asString().contains("full");
        } finally {
            servers.forEach(server -> server.command("CONFIG", "SET", "maxmemory", "0"));
        }

        take(owner("p1"));
        assertThat(answer(own.warnings())).isEmpty();
    }
}
