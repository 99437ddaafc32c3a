package io.distlock.benchmarks.waiting;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.application.Stock;
import io.distlock.devservers.Await;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresNode;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.TestTimeout;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** The servers of one case, and the services that it starts in this JVM. Commits are durable. Confined to one thread. */
final class Shop implements AutoCloseable {

    static final String STOCK = "stock";
    static final int DEFAULT_POOL_SIZE = 10;
    static final int ITEMS = 10;

    private static final String ORDERS = "orders";

    private final PostgresNode postgres = PostgresNode.start(Map.of("fsync", "on", "max_connections", "100"));
    private final RedisNode redis = RedisNode.start();
    private final Deque<ConfigurableApplicationContext> services = new ArrayDeque<>();
    private final int orderPort = FreePorts.next();
    private final int stockPort = FreePorts.next();
    private final int poolSize;
    private final JdbcTemplate purchases;
    private final JdbcTemplate items;

    Shop(int poolSize) {
        this.poolSize = poolSize;
        this.purchases = create(ORDERS, "CREATE TABLE purchase (item INT NOT NULL)");
        this.items = create(STOCK, "CREATE TABLE item (id INT PRIMARY KEY, sold BIGINT NOT NULL)");
        items.update("INSERT INTO item SELECT generate_series(0, ?), 0", ITEMS - 1);
    }

    static ConfigurableApplicationContext run(Class<?> application, String... arguments) {
        return Applications.withRedis(application)
                .web(WebApplicationType.SERVLET)
                .run(arguments);
    }

    PostgresNode postgres() {
        return postgres;
    }

    int stockPort() {
        return stockPort;
    }

    /** Starts both services. */
    ConfigurableApplicationContext start() {
        services.push(run(Stock.class, stockArguments()));
        return startOrders(stockPort);
    }

    /** Starts only the order service, which calls the stock service on this port. */
    ConfigurableApplicationContext startOrders(int calledPort) {
        return startOrders(calledPort, List.of());
    }

    ConfigurableApplicationContext startOrders(int calledPort, List<String> moreArguments) {
        String[] all = Stream.concat(Stream.of(arguments(ORDERS, orderPort, calledPort)), moreArguments.stream())
                .toArray(String[]::new);
        services.push(run(Orders.class, all));
        return services.element();
    }

    String[] stockArguments() {
        return arguments(STOCK, stockPort, stockPort);
    }

    /** Fails unless each purchase has taken one item, and no branch stays prepared. */
    void audit() {
        Await.until("no branch is prepared", TestTimeout.LIMIT, () -> postgres.preparedTransactions() == 0);
        Long purchased = purchases.queryForObject("SELECT count(*) FROM purchase", Long.class);
        Long sold = items.queryForObject("SELECT sum(sold) FROM item", Long.class);
        if (!Objects.equals(purchased, sold)) {
            throw new IllegalStateException("%d orders were stored, but %d items sold".formatted(purchased, sold));
        }
    }

    @Override
    public void close() {
        try (postgres;
                redis) {
            services.forEach(ConfigurableApplicationContext::close);
        }
    }

    private String[] arguments(String service, int port, int calledPort) {
        return Stream.of(
                        "spring.application.name=" + service,
                        "server.port=" + port,
                        "spring.datasource.url=" + postgres.jdbcUrl(service),
                        "spring.datasource.username=" + postgres.username(),
                        "spring.datasource.hikari.maximum-pool-size=" + poolSize,
                        "spring.data.redis.host=" + redis.host(),
                        "spring.data.redis.port=" + redis.port(),
                        "distlock.store=redis",
                        "distlock.txn.services=orders,stock",
                        "distlock.txn.secret=one that all services of this benchmark share",
                        "distlock.txn.http.targets.orders.url=http://127.0.0.1:" + orderPort,
                        "distlock.txn.http.targets.stock.url=http://127.0.0.1:" + calledPort)
                .map(property -> "--" + property)
                .toArray(String[]::new);
    }

    private JdbcTemplate create(String database, String table) {
        postgres.createDatabase(database);
        JdbcTemplate jdbc = new JdbcTemplate(DatabaseUrl.dataSource(postgres.jdbcUrl(database)));
        jdbc.execute(table);
        return jdbc;
    }
}
