package io.distlock.samples.microservices.demo;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.demo.DemoShutdown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Starts the three services and shows a commit, a rollback, recovery after a crash, an event and a refund. Confined to one thread. */
public final class MicroservicesDemo {

    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final int PRICE = 15;

    private final DatabaseServer server;
    private final OrderTopic topic;
    private final PaymentProvider provider;
    private final JdbcClient orderDatabase;
    private final JdbcClient stockDatabase;
    private final JdbcClient accountDatabase;
    private final int firstPort = FreePorts.nextRow(3);

    private MicroservicesDemo(DatabaseServer server, OrderTopic topic, PaymentProvider provider) {
        this.server = server;
        this.topic = topic;
        this.provider = provider;
        this.orderDatabase = Service.ORDER.createDatabase(server);
        this.stockDatabase = Service.STOCK.createDatabase(server);
        this.accountDatabase = Service.ACCOUNT.createDatabase(server);
    }

    public static void main(String[] args) throws IOException, InterruptedException {
        LoggingSystem logging = LoggingSystem.get(MicroservicesDemo.class.getClassLoader());
        logging.setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.WARN);
        List.of("kafka", "org.apache.kafka").forEach(broker -> logging.setLogLevel(broker, LogLevel.ERROR));
        DemoShutdown.silenceOnExit();
        System.out.print(
                """

                Three services with a database each, and one transaction per order. A book costs %s.
                The demo exits after about a minute. Starting the database and Kafka ...
                """
                        .formatted(PRICE));
        try (DatabaseServer server = DatabaseServer.start();
                OrderTopic topic = new OrderTopic();
                PaymentProvider provider = new PaymentProvider()) {
            new MicroservicesDemo(server, topic, provider).run();
        }
    }

    private void run() throws IOException, InterruptedException {
        stockDatabase.sql("INSERT INTO stock VALUES ('book', 10)").update();
        accountDatabase.sql("INSERT INTO account VALUES ('alice', 100)").update();
        System.out.println("Starting the three services, each in its own JVM ...");
        try (Instance order = launch(
                        Service.ORDER,
                        firstPort,
                        "--spring.profiles.include=checkout",
                        "--payment.url=" + provider.url(),
                        "--spring.kafka.bootstrap-servers=" + topic.bootstrapServers());
                Instance stock = launch(Service.STOCK, firstPort + 1);
                Instance account = launch(Service.ACCOUNT, firstPort + 2)) {
            awaitStart(List.of(order, stock, account));
            printRow("", "orders", "stock", "balance", "prepared");
            report("At the start");
            reportWhenComplete("Commit: 2 books, " + buy(order, 1, 2));
            reportWhenComplete("Rollback: 6 books exceed the balance, " + buy(order, 2, 6));
            crashAndRecover(order);
            payByCard(order);
        }
    }

    private void crashAndRecover(Instance order) throws IOException, InterruptedException {
        System.out.printf("%nThe order service is killed after deciding to commit, before it tells the others.%n%n");
        order.crashAfterNextDecision();
        String response = buy(order, 3, 1);
        order.awaitExit();
        report("Crash: 1 book, " + response);

        System.out.printf("%nStock and account keep their changes prepared. Restarting the order service ...%n");
        order.restart();
        awaitStart(List.of(order));
        reportWhenComplete("Recovery");
        reportWhenComplete("Retry: the same order, " + buy(order, 3, 1));
    }

    private void payByCard(Instance order) throws IOException, InterruptedException {
        System.out.printf("%nThese orders charge a card and publish an event before they ask for stock.%n%n");
        reportWhenComplete("Commit: 1 book by card, HTTP " + order.checkOut(4, "alice", "book", 1, PRICE));
        reportWhenComplete(
                "Rollback: 9 books exceed the stock, HTTP " + order.checkOut(5, "alice", "book", 9, 9 * PRICE));
        System.out.printf(
                "%n  The provider has charged %s and refunded %s.%n", provider.charged(), provider.refunded());
        System.out.printf("  Kafka has the events %s.%n", topic.events());
    }

    /** Uses fixed URLs instead of service discovery. */
    private Instance launch(Service service, int port, String... more) throws IOException {
        List<String> settings = new ArrayList<>(List.of(
                "--distlock.txn.http.targets.order.url=http://127.0.0.1:" + firstPort,
                "--distlock.txn.http.targets.stock.url=http://127.0.0.1:" + (firstPort + 1),
                "--distlock.txn.http.targets.account.url=http://127.0.0.1:" + (firstPort + 2),
                "--spring.cloud.openfeign.client.config.stock.url=${distlock.txn.http.targets.stock.url}",
                "--spring.cloud.openfeign.client.config.account.url=${distlock.txn.http.targets.account.url}"));
        settings.add("--logging.level.io.distlock=error"); // the story already explains the outage
        settings.addAll(List.of(more));
        return new Instance(service, port, server.jdbcUrl(service.database()), settings);
    }

    /** Prints a dot every second, because the JVMs can take half a minute to start on a small machine. */
    private static void awaitStart(List<Instance> instances) throws IOException, InterruptedException {
        ScheduledExecutorService progress = Executors.newSingleThreadScheduledExecutor();
        try {
            System.out.print("  ");
            var unused = progress.scheduleWithFixedDelay(() -> System.out.print('.'), 1, 1, TimeUnit.SECONDS);
            for (Instance instance : instances) {
                instance.awaitStart();
            }
        } finally {
            progress.shutdownNow();
        }
        System.out.printf(" started %s%n%n", instances);
    }

    private static String buy(Instance order, long id, int books) throws InterruptedException {
        try {
            return "HTTP " + order.place(id, "alice", "book", books, books * PRICE);
        } catch (IOException e) {
            return "no response";
        }
    }

    private void reportWhenComplete(String step) throws InterruptedException {
        long start = System.nanoTime();
        while (server.preparedTransactions() > 0 || hasOpenBranches()) {
            if (System.nanoTime() - start > RECOVERY_TIMEOUT.toNanos()) {
                throw new IllegalStateException("Transactions are still prepared after this step: " + step);
            }
            Thread.sleep(POLL_INTERVAL.toMillis());
        }
        report(step);
    }

    /** Whether a refund or an event is outstanding. */
    private boolean hasOpenBranches() {
        return !orderDatabase
                .sql("SELECT 1 FROM distlock_txn_branch WHERE state NOT IN ('CONFIRMED', 'CANCELLED', 'REFUSED')"
                        + " UNION ALL SELECT 1 FROM distlock_txn_message")
                .query()
                .listOfRows()
                .isEmpty();
    }

    private void report(String step) {
        printRow(
                step,
                orderDatabase.sql("SELECT count(*) FROM orders").query().singleValue(),
                stockDatabase.sql("SELECT quantity FROM stock").query().singleValue(),
                accountDatabase.sql("SELECT balance FROM account").query().singleValue(),
                server.preparedTransactions());
    }

    private static void printRow(String step, Object orders, Object stock, Object balance, Object prepared) {
        System.out.printf("  %-48s %8s %8s %8s %9s%n", step, orders, stock, balance, prepared);
    }
}
