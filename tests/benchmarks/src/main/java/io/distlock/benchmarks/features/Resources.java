package io.distlock.benchmarks.features;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.PostgresCpu;
import io.distlock.devservers.PostgresNode;
import io.distlock.devservers.RedisNode;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** The servers, clients and applications of a group of rows, which close in reverse order. Confined to one thread. */
final class Resources implements AutoCloseable {

    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private Optional<PostgresNode> postgres = Optional.empty();

    <T extends AutoCloseable> T add(T resource) {
        started.push(resource);
        return resource;
    }

    ConfigurableApplicationContext run(SpringApplicationBuilder application, String... properties) {
        return add(application
                .properties("logging.level.root=error")
                .properties(properties)
                .run());
    }

    /** Starts a server that waits for no disk, which is the worst case for a library's overhead. */
    PostgresNode postgres() {
        PostgresNode server = add(PostgresNode.start(
                Map.of("fsync", "off", "max_connections", "300", "max_prepared_transactions", "50")));
        postgres = Optional.of(server);
        return server;
    }

    RedissonClient redisson(RedisNode redis) {
        Config config = new Config();
        config.useSingleServer().setAddress(redis.uri());
        RedissonClient client = Redisson.create(config);
        started.push(client::shutdown);
        return client;
    }

    /** Makes the comparison count the CPU time of PostgreSQL, which is no child of this process. */
    Comparison countedIn(Comparison comparison) throws SQLException {
        return postgres.isPresent() ? PostgresCpu.with(postgres.get().dataSource(), comparison) : comparison;
    }

    @Override
    public void close() {
        if (started.isEmpty()) {
            return;
        }
        try {
            started.pop().close();
        } catch (Exception failure) {
            throw new IllegalStateException(failure);
        } finally {
            close();
        }
    }
}
