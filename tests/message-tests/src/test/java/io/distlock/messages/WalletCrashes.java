package io.distlock.messages;

import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Three instances of {@link Wallets} that work through kills and broker outages. One thread runs it, and any thread can close it. */
final class WalletCrashes implements AutoCloseable {

    private static final int TRANSACTIONS_PER_ROUND = 40;

    private final String name;
    private final TestBroker broker;
    private final TcpProxy network;
    private final String databaseUrl;
    private final JdbcClient database;
    private final List<WorkerProcess> workers = new CopyOnWriteArrayList<>();

    WalletCrashes(String name, TestBroker broker, String databaseUrl) {
        this.name = name;
        this.broker = broker;
        this.network = broker.network();
        this.databaseUrl = databaseUrl;
        this.database = JdbcClient.create(DatabaseUrl.dataSource(databaseUrl));
        broker.declare(Wallets.DESTINATION);
        database.sql("CREATE TABLE wallet (id INT PRIMARY KEY, version INT)").update();
        database.sql("INSERT INTO wallet SELECT generate_series(0, ?), 0")
                .param(Wallets.COUNT - 1)
                .update();
        database.sql("CREATE TABLE ledger (message_key TEXT, version INT, body TEXT)")
                .update();
    }

    /** Returns when the last transaction has ended. Messages may still be under way. */
    void run() {
        WorkerProcess first = launch();
        WorkerProcess second = launch();
        WorkerProcess third = launch();
        workers.forEach(WorkerProcess::awaitReady);
        work("healthy", first, second, third);
        await().atMost(TestTimeout.LIMIT).until(() -> delivery().findings().stream()
                .noneMatch(finding -> finding.violation() == DeliveryOrder.Violation.MISSING));

        // The broker receives messages, but its acknowledgements are lost. An instance dies in the outage that follows.
        network.pause(TcpProxy.Direction.TO_CLIENT);
        work("unacknowledged", first, second, third);
        network.partition();
        network.resume();
        killWhile("outage", first, second, third);
        WorkerProcess replacement = launch();
        replacement.awaitReady();
        work("replaced", second, third, replacement);

        // New messages compete with the backlog. The next instance dies while it delivers, and connections are reset.
        int beforeRecovery = delivery().received().size();
        network.heal();
        await().atMost(TestTimeout.LIMIT).until(() -> delivery().received().size() > beforeRecovery);
        killWhile("draining", second, third, replacement);
        network.cut();
        work("takeover", third, replacement);
    }

    DeliveryOrder delivery() {
        List<TestBroker.Received> received = broker.received(Wallets.DESTINATION);
        Map<String, List<String>> committed = database
                .sql("SELECT message_key, body FROM ledger ORDER BY version")
                .query((row, number) -> Map.entry(row.getString(1), row.getString(2)))
                .list()
                .stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toList())));
        return new DeliveryOrder(committed, received);
    }

    @Override
    public void close() {
        workers.forEach(WorkerProcess::close);
    }

    private static void work(String round, WorkerProcess... instances) {
        List.of(instances).forEach(instance -> instance.send("work", round, TRANSACTIONS_PER_ROUND));
        List.of(instances).forEach(instance -> instance.await("worked", round));
    }

    /** The victim dies between a decision and its phase two, with its other threads at any point. */
    private static void killWhile(String round, WorkerProcess victim, WorkerProcess... survivors) {
        victim.send("stop-after-decision");
        victim.send("work", round, TRANSACTIONS_PER_ROUND);
        List.of(survivors).forEach(instance -> instance.send("work", round, TRANSACTIONS_PER_ROUND));
        var unused = victim.await("stopped", "decided");
        victim.kill();
        List.of(survivors).forEach(instance -> instance.await("worked", round));
    }

    private WorkerProcess launch() {
        List<String> arguments = new ArrayList<>(broker.arguments(network.port()));
        arguments.addAll(List.of("--spring.profiles.active=wallets", "--spring.datasource.url=" + databaseUrl));
        WorkerProcess worker = WorkerProcess.launch(
                "%s-wallets-%d".formatted(name, workers.size()),
                Wallets.class,
                List.of(),
                arguments.toArray(String[]::new));
        workers.add(worker);
        return worker;
    }
}
