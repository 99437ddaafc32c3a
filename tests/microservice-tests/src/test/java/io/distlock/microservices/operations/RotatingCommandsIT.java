package io.distlock.microservices.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.ReplicatedDatabase;
import io.distlock.devservers.TestTimeout;
import io.distlock.microservices.Cluster;
import io.distlock.txn.autoconfigure.http.TargetAddresses;
import io.distlock.txn.autoconfigure.messaging.RecordingBroker;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.remote.RemoteHeaders;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import io.distlock.txn.transport.OutgoingBranch;
import io.distlock.txn.transport.ServiceBranches;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * A balancer rotates COMMIT between the instance that voted and another one, which uses the same database or a copy of it. Account has only
 * its database, and stock also has a TCC participant and an outbox. A route lists the services of a chain of calls.
 */
@Tag("database")
class RotatingCommandsIT {

    private static final List<String> SERVICES = List.of("stock", "account");
    private static final int ORDERS = 4;

    /** Recovery could hide a false acknowledgement, or repeat the commands of a decision that is about to be deleted. */
    private static final String NO_RECOVERY = "distlock.txn.recovery.interval=1h";

    private static final Map<String, Instances> instances = new ConcurrentHashMap<>();
    private static final Queue<String> commits = new ConcurrentLinkedQueue<>();
    private static final Deque<AutoCloseable> started = new ArrayDeque<>();

    private static Cluster cluster;
    private static DatabaseServer original;
    private static DatabaseServer copy;
    private static ConfigurableApplicationContext order;
    private static volatile Function<Instances, URI> other = Instances::sibling;

    private final String id = UUID.randomUUID().toString();

    private record Instances(URI voter, URI sibling, URI onCopy, AtomicInteger turn) {}

    @BeforeAll
    static void start() {
        cluster = Cluster.joining("stock");
        startDatabases();
        for (String service : SERVICES) {
            instances.put(
                    service,
                    new Instances(
                            startInstance(service, original),
                            startInstance(service, original),
                            startInstance(service, copy),
                            new AtomicInteger()));
        }
        order = cluster.start(
                "order", Initiator.class, NO_RECOVERY, "distlock.txn.completion-timeout=" + TestTimeout.LIMIT);
    }

    @AfterAll
    static void stop() throws Exception {
        cluster.close();
        for (AutoCloseable server : started) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"account", "stock", "stock,account", "account,stock"})
    void instanceOnACopyLosesNoCommit(String route) throws Exception {
        other = Instances::onCopy;

        placeOrders(route, "none");

        assertCommittedOnceDecisionsAreDeleted(route);
        assertThat(commits)
                .as("commands, with those that the copy did not acknowledge")
                .hasSizeGreaterThan(Set.copyOf(commits).size());
    }

    /** A call at the third level also votes with a store check. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            account               | none    | 1
            stock                 | tcc     | 1
            stock                 | message | 1
            stock,account         | none    | 2
            account,stock         | tcc     | 2
            account,stock         | message | 2
            account,stock,account | none    | 4
            stock,account,stock   | none    | 4
            stock,account,stock   | tcc     | 4
            """)
    void healthyOrdersKeepNoDecisionAndSendOneCommandPerVote(String route, String extra, int votes) throws Exception {
        // On MariaDB, only the session that prepared a branch can complete it.
        other = DatabaseServer.isMariaDb() ? Instances::voter : Instances::sibling;

        placeOrders(route, extra);

        assertCommittedOnceDecisionsAreDeleted(route);
        assertThat(commits).doesNotHaveDuplicates().hasSize(ORDERS * votes);
    }

    private void placeOrders(String route, String extra) throws Exception {
        commits.clear();
        for (int i = 0; i < ORDERS; i++) {
            Cluster.inTransaction(order, () -> call(order, List.of(route.split(",")), id, extra));
        }
    }

    private void assertCommittedOnceDecisionsAreDeleted(String route) {
        Cluster.eventually(() -> assertThat(cluster.jdbc("order")
                        .sql("SELECT content FROM distlock_txn_service_decision")
                        .query()
                        .listOfRows())
                .isEmpty());
        for (String service : SERVICES) {
            assertThat(jdbc(original, service)
                            .sql("SELECT count(*) FROM calls WHERE id = ?")
                            .param(id)
                            .query(Integer.class)
                            .single())
                    .as("rows of " + service)
                    .isEqualTo(ORDERS * Collections.frequency(List.of(route.split(",")), service));
        }
    }

    /** A promoted PostgreSQL standby keeps the system identifier. On MySQL, an equally named database is enough. */
    private static void startDatabases() {
        if (DatabaseServer.isDefault()) {
            ReplicatedDatabase pair = ReplicatedDatabase.asynchronous();
            started.push(pair);
            original = withTables(pair.writable());
            pair.awaitStandby();
            pair.promote();
            copy = pair.writable();
        } else {
            original = withTables(cluster.database());
            copy = withTables(DatabaseServer.start());
            started.push(copy);
        }
    }

    private static DatabaseServer withTables(DatabaseServer server) {
        for (String service : SERVICES) {
            server.createDatabase(service);
            jdbc(server, service).sql("CREATE TABLE calls (id VARCHAR(80))").update();
        }
        return server;
    }

    private static JdbcClient jdbc(DatabaseServer server, String service) {
        return JdbcClient.create(DatabaseUrl.dataSource(server.jdbcUrl(service)));
    }

    private static URI startInstance(String service, DatabaseServer server) {
        boolean isStock = service.equals("stock");
        return Cluster.address(cluster.start(
                service,
                isStock ? Stock.class : Account.class,
                "spring.datasource.url=" + server.jdbcUrl(service),
                "distlock.txn.messages.enabled=" + isStock,
                NO_RECOVERY,
                "distlock.txn.shutdown-timeout=100ms"));
    }

    private static void call(ApplicationContext caller, List<String> route, String id, String extra) {
        String service = route.get(0);
        String rest = String.join(",", route.subList(1, route.size()));
        OutgoingBranch call = caller.getBean(ServiceBranches.class)
                .open(service, "POST /calls", false)
                .orElseThrow();
        ResponseEntity<Void> response = RestClient.create()
                .post()
                .uri(instances.get(service).voter() + "/calls/{id}/{extra}?route={rest}", id, extra, rest)
                .header(RemoteHeaders.CONTEXT, call.context())
                .retrieve()
                .toBodilessEntity();
        call.responded(true, "200", response.getHeaders().getOrEmpty(RemoteHeaders.ANSWER), List.of());
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    static class Initiator {

        @Bean
        TargetAddresses balancer() {
            return (service, base) -> {
                Instances all = instances.get(service);
                if (all == null) {
                    return URI.create("http://127.0.0.1:" + cluster.closedPort());
                }
                return all.turn().getAndIncrement() % 2 == 0 ? other.apply(all) : all.voter();
            };
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(Calls.class)
    static class Account {

        @Bean
        FilterRegistrationBean<Filter> commitRecorder() {
            FilterRegistrationBean<Filter> recorder = new FilterRegistrationBean<>((request, response, chain) -> {
                String path = ((HttpServletRequest) request).getRequestURI();
                if (path.endsWith("/commit")) {
                    commits.add(path);
                }
                chain.doFilter(request, response);
            });
            recorder.setOrder(Ordered.HIGHEST_PRECEDENCE);
            return recorder;
        }
    }

    @Import({Account.class, Reservations.class, RecordingBroker.class})
    static class Stock {}

    @RestController
    static class Calls {

        private final ApplicationContext application;

        Calls(ApplicationContext application) {
            this.application = application;
        }

        @PostMapping("/calls/{id}/{extra}")
        @Transactional
        public void record(@PathVariable String id, @PathVariable String extra, @RequestParam List<String> route) {
            application
                    .getBean(JdbcClient.class)
                    .sql("INSERT INTO calls VALUES (?)")
                    .param(id)
                    .update();
            if (!route.isEmpty()) {
                call(application, route, id, extra);
            } else if (extra.equals("tcc")) {
                application.getBean(Reservations.class).reserve(id);
            } else if (extra.equals("message")) {
                application.getBean(TransactionalMessages.class).send(KafkaMessage.of("reserved", id));
            }
        }
    }

    @TccParticipant("reservations")
    static class Reservations {

        @Try
        public void reserve(String id) {}

        @Confirm
        public void ship(String id) {}

        @Cancel
        public void release(String id) {}
    }
}
