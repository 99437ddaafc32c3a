package io.distlock.benchmarks.faults;

import io.distlock.devservers.Await;
import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.PostgresNode;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import java.io.IOException;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;

/** Both services and their balancers, and the faults that can strike them. Confined to one thread. */
final class Deployment implements AutoCloseable {

    private final PostgresNode postgres;
    private final TcpProxy stockDatabase;
    private final Breakpoint breakpoint;
    private final ReverseProxy orderBalancer;
    private final ReverseProxy stockBalancer;
    private final Service orders;
    private final Service stock;

    /** A fault whose injection returns once it has happened, and throws if it has not. */
    record Fault(String title, Runnable injection) {}

    Deployment(PostgresNode postgres, RedisNode redis, JavaCommand java) throws IOException {
        this.postgres = postgres;
        this.stockDatabase = TcpProxy.start(postgres.host(), postgres.port());
        this.breakpoint = new Breakpoint(postgres);
        this.orderBalancer = new ReverseProxy(response -> {});
        this.stockBalancer = new ReverseProxy(breakpoint::intercept);
        JavaCommand configured = java.withOptions(
                "-Xmx256m",
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
                "-Dspring.data.redis.host=" + redis.host(),
                "-Dspring.data.redis.port=" + redis.port(),
                "-Dspring.datasource.username=" + postgres.username(),
                "-Ddistlock.txn.http.targets.orders.url=" + orderBalancer.url(),
                "-Ddistlock.txn.http.targets.stock.url=" + stockBalancer.url());
        this.orders = service(ServiceMain.ORDERS, configured, postgres.port(), orderBalancer);
        this.stock = service(ServiceMain.STOCK, configured, stockDatabase.port(), stockBalancer);
    }

    String url() {
        return orderBalancer.url();
    }

    List<Fault> faults() {
        return List.of(
                new Fault("none", () -> {}),
                new Fault("lost-reply", this::loseCommitReply),
                new Fault("kill-stock", () -> stock.kill(breakpoint)),
                new Fault("kill-orders", () -> orders.kill(breakpoint)),
                new Fault("rolling-stock", () -> stock.rollingRestart(breakpoint)),
                new Fault("rolling-orders", () -> orders.rollingRestart(breakpoint)),
                new Fault("database-restart", this::restartDatabase));
    }

    void startMissingInstances() {
        stock.startMissingInstances();
        orders.startMissingInstances();
    }

    @Override
    public void close() {
        orders.close();
        stock.close();
        orderBalancer.close();
        stockBalancer.close();
        stockDatabase.close();
    }

    private Service service(String name, JavaCommand java, int databasePort, ReverseProxy balancer) {
        String url = "jdbc:postgresql://%s:%d/%s".formatted(postgres.host(), databasePort, name);
        return new Service(name, java.withOptions("-Dspring.datasource.url=" + url), balancer);
    }

    private void loseCommitReply() {
        int before = stockDatabase.swallowedReplies();
        stockDatabase.swallowNextReplyTo("COMMIT PREPARED");
        Await.until(
                "a reply to COMMIT PREPARED is lost",
                TestTimeout.LIMIT,
                () -> stockDatabase.swallowedReplies() > before);
    }

    private void restartDatabase() {
        JdbcTemplate jdbc = new JdbcTemplate(postgres.dataSource());
        String startTime = "SELECT pg_postmaster_start_time()";
        var before = jdbc.queryForMap(startTime);
        breakpoint.suspendOrderOn(stock.oldestPort(), postgres::stop);
        postgres.restart();
        if (jdbc.queryForMap(startTime).equals(before)) {
            throw new IllegalStateException("PostgreSQL did not restart");
        }
    }
}
