package io.distlock.microservices.operations;

import static io.distlock.microservices.operations.Shop.ACCOUNT;
import static io.distlock.microservices.operations.Shop.ORDER;
import static io.distlock.microservices.operations.Shop.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.microservices.operations.Shop.HeldOrder;
import io.distlock.microservices.operations.Shop.Order;
import io.distlock.microservices.operations.ShopInstance.Release;
import io.distlock.microservices.operations.ShopTraffic.Exchange;
import io.distlock.microservices.operations.ShopTraffic.Kind;
import io.distlock.microservices.operations.ShopTraffic.Request;
import io.distlock.txn.recovery.MissingDecision;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;

/**
 * Three services under load, operated as the manual describes. In every scenario, the books balance, nothing stays prepared, and only the
 * orders of a crashed instance may fail. The scenarios share one shop, run in any order, and leave one instance of each service
 * in its original {@link ServiceMode}.
 */
@Tag("database")
class OperationsIT {

    private static final String OLD_SECRET = "the-first-secret-of-32-bytes-or-more";
    private static final String NEW_SECRET = "the-second-secret-of-32-bytes-or-more";
    private static final String STAGING_SECRET = "the-staging-secret-of-32-bytes-or-more";
    private static final String KEYS = "distlock.txn.http.keys.";
    private static final String SIGNING_KEY = "distlock.txn.http.signing-key";

    /** The orders that must succeed before a scenario takes its next step. */
    private static final int ORDERS_PER_STEP = 8;

    private static final int HOT_ROW_ORDERS = 500;
    private static final int HOT_ROW_INSPECTIONS = 20;
    private static final int TOMCAT_THREADS = 200;

    /** An item and an account that the customers do not use. */
    private static final int SPARE_ROW = ShopCustomers.COUNT;

    private static Cluster cluster;
    private static Shop shop;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        shop = new Shop(cluster, ShopDatabases.create(cluster, "production"));
        Release first = Release.of(OLD_SECRET, ServiceMode.JOINED);
        shop.start(STOCK, first);
        shop.start(ACCOUNT, first.withOtherMode().withRole(shop.databases().createRole(ACCOUNT, "first_role")));
        shop.start(ORDER, first);
    }

    @AfterAll
    static void stop() {
        try (Cluster closing = cluster) {
            shop.close();
        }
    }

    @BeforeEach
    void forgetTraffic() {
        shop.traffic().clear();
    }

    @AfterEach
    void releaseOrders() {
        shop.releaseOrders();
    }

    @Test
    void deploymentAddsADataSource() {
        shop.start(STOCK, shop.instanceOf(STOCK).release());
        try (ShopCustomers customers = new ShopCustomers(shop)) {
            deploy(customers, STOCK, Release::withLedger, () -> {
                for (Kind kind : List.of(Kind.COMMIT, Kind.ROLLBACK)) {
                    shop.await(
                            kind + " reaches an instance that lacks the ledger",
                            () -> withoutTheLedger(kind).findAny().isPresent());
                }
            });
            shop.await("a new instance acknowledges the commit of the other", () -> shop.traffic()
                    .commands(Kind.COMMIT, STOCK)
                    .filter(commit -> commit.worker().release().hasLedger()
                            && commit.receiver().release().hasLedger())
                    .anyMatch(commit ->
                            !commit.worker().equals(commit.receiver()) && isAcknowledgedIfPossible(commit.request())));
        }

        shop.assertSettled();
        // An instance without the ledger acknowledges only the command for the other database. The worker can complete
        // its branch
        // from the log, before the next retry of the command.
        Cluster.eventually(() -> assertThat(shop.traffic()
                        .commands(Kind.COMMIT, STOCK)
                        .filter(commit -> commit.receiver().release().hasLedger()
                                && commit.request().succeeded())
                        .map(commit -> commit.request().transaction()))
                .containsAll(withoutTheLedger(Kind.COMMIT)
                        .map(commit -> commit.request().transaction())
                        .toList()));
        shop.stop(shop.instanceOf(STOCK));
    }

    @Test
    void deploymentChangesTheDatabaseRole() {
        ShopInstance former = shop.instanceOf(ACCOUNT);
        String role = shop.databases().createRole(ACCOUNT, "second_role");
        try (ShopCustomers customers = new ShopCustomers(shop)) {
            HeldOrder ofFormerRole = shop.hold(SPARE_ROW);
            ShopInstance successor = shop.start(ACCOUNT, former.release().withRole(role));
            awaitCommitUnderAnotherRole(successor, former);
            customers.awaitOrders(ORDERS_PER_STEP);

            CompletableFuture<Void> stopped = shop.stopInBackground(former);
            shop.await("the former instance receives no more commands", () -> !former.isListening());
            customers.awaitOrders(ORDERS_PER_STEP);
            assertThat(stopped).as("shutdown with a prepared branch").isNotDone();
            ofFormerRole.release();

            shop.await("the successor receives the commit of the held order", () -> commitsOf(former, successor)
                    .anyMatch(commit -> commit.transaction()
                            .equals(ofFormerRole.transaction().toString())));
            assertThat(stopped).succeedsWithin(TestTimeout.LIMIT);
            customers.awaitOrders(ORDERS_PER_STEP);
        }

        shop.assertSettled();
    }

    /** The first deployment also changes the mode of every service, and the second changes it back. */
    @Test
    void secretIsRotatedInThreeDeployments() {
        try (ShopCustomers customers = new ShopCustomers(shop)) {
            deploySecrets(
                    customers,
                    Release::withOtherMode,
                    Map.of(KEYS + "old", OLD_SECRET, KEYS + "new", NEW_SECRET, SIGNING_KEY, "old"));
            deploySecrets(
                    customers,
                    Release::withOtherMode,
                    Map.of(KEYS + "old", OLD_SECRET, KEYS + "new", NEW_SECRET, SIGNING_KEY, "new"));
            deploySecrets(customers, UnaryOperator.identity(), Map.of(KEYS + "new", NEW_SECRET, SIGNING_KEY, "new"));
        }

        shop.assertSettled();
        assertThat(shop.traffic().requests().map(Request::key).distinct()).containsExactly("default", "old", "new");
        assertThat(shop.traffic().requests().filter(request -> request.status() == HttpStatus.UNAUTHORIZED.value()))
                .isEmpty();
    }

    @Test
    void copiedEnvironmentAndTheOriginalLeaveEachOtherAlone() throws SQLException {
        shop.place(new Order(SPARE_ROW, SPARE_ROW, 1));
        shop.assertSettled();
        try (Shop staging = new Shop(cluster, shop.databases().copyTo("staging"))) {
            try (ShopCustomers customers = new ShopCustomers(shop)) {
                HeldOrder original = shop.hold(SPARE_ROW);
                for (String service : List.of(STOCK, ACCOUNT, ORDER)) {
                    Release production = shop.instanceOf(service).release();
                    Release release = Release.of(STAGING_SECRET, production.mode());
                    staging.start(service, production.hasLedger() ? release.withLedger() : release);
                }
                HeldOrder copied = staging.hold(SPARE_ROW);
                assertThat(copied.transaction().log())
                        .isEqualTo(original.transaction().log());

                awaitRecoveryAlongside(staging, original);
                awaitRecoveryAlongside(shop, copied);
                customers.awaitOrders(ORDERS_PER_STEP);
                staging.releaseOrders();
            }

            shop.assertSettled();
            staging.assertSettled();
        }
    }

    @Test
    void branchesInDoubtResolveAfterAnOutageOfTheInitiator() {
        ShopInstance former = shop.instanceOf(ORDER);
        ShopInstance crashing = shop.startCrashable(ORDER, former.release());
        shop.stop(former);
        HeldOrder decided = shop.hold(SPARE_ROW);
        HeldOrder undecided = shop.hold(SPARE_ROW + 1);
        try (ShopCustomers customers = new ShopCustomers(shop)) {
            customers.awaitOrders(ORDERS_PER_STEP);

            shop.deregister(crashing);
            crashing.disconnect();
            decided.release();
            shop.await(
                    "the order is decided", () -> shop.databases().purchases().contains(decided.id()));
            crashing.crash();

            for (String service : List.of(STOCK, ACCOUNT)) {
                shop.await(service + " waits for the initiator", () -> missingDecision(shop, service, undecided)
                        .flatMap(MissingDecision::service)
                        .equals(Optional.of(ORDER)));
            }
            assertThat(cluster.database().preparedTransactions()).isGreaterThanOrEqualTo(4);
            assertThat(shop.databases().shipments()).doesNotContain(decided.id());

            shop.databases().expireLeases(ORDER);
            shop.start(ORDER, former.release());
            customers.awaitOrders(ORDERS_PER_STEP);
        }

        shop.assertSettled();
        assertThat(shop.databases().purchases()).contains(decided.id()).doesNotContain(undecided.id());
        shop.stop(crashing);
    }

    /** Two initiators have more threads than stock, so every request thread of both services waits for the row. */
    @Test
    void concurrentOrdersForOneRowAllSucceed() {
        ShopInstance stock = shop.instanceOf(STOCK);
        ShopInstance second = shop.start(ORDER, shop.instanceOf(ORDER).release());
        int confirmed = shop.confirmedOrders();
        HeldOrder first = shop.hold(SPARE_ROW);
        List<CompletableFuture<?>> requests = new ArrayList<>();
        IntStream.range(0, HOT_ROW_INSPECTIONS).forEach(i -> requests.add(shop.inspectInBackground(SPARE_ROW)));
        IntStream.range(1, HOT_ROW_ORDERS)
                .forEach(i -> requests.add(shop.placeInBackground(new Order(SPARE_ROW, i % ShopCustomers.COUNT, 1))));
        for (ShopInstance instance : List.of(stock, shop.instanceOf(ORDER), second)) {
            shop.await(
                    instance + " has no free request thread",
                    () -> shop.traffic().busyThreads(instance) == TOMCAT_THREADS);
        }

        first.release();
        while (!requests.isEmpty()) {
            shop.await("another request has a response", () -> requests.removeIf(CompletableFuture::isDone));
        }

        shop.assertSettled();
        assertThat(shop.confirmedOrders() - confirmed).isEqualTo(HOT_ROW_ORDERS);
        assertThat(shop.databases().inspections()).isEqualTo(HOT_ROW_INSPECTIONS);
        assertThat(shop.traffic().commands(Kind.COMMIT, STOCK).map(Exchange::request))
                .anyMatch(commit -> commit.succeeded() && commit.busyThreads() == TOMCAT_THREADS);
        shop.stop(second);
    }

    /** Replaces the instances of a service one by one. Each new one serves orders alongside its predecessor. */
    private static void deploy(
            ShopCustomers customers, String service, UnaryOperator<Release> change, Runnable whileBothRun) {
        for (ShopInstance former : shop.instancesOf(service)) {
            ShopInstance successor = shop.start(service, change.apply(former.release()));
            shop.await(successor + " serves requests", () -> successor.served() > 0);
            customers.awaitOrders(ORDERS_PER_STEP);
            whileBothRun.run();
            shop.stop(former);
        }
    }

    /** The initiator is deployed second, so that calls go from the former secrets to these, and the other way round. */
    private static void deploySecrets(
            ShopCustomers customers, UnaryOperator<Release> alongside, Map<String, String> secrets) {
        Map<String, String> former = shop.instanceOf(ORDER).release().secrets();
        UnaryOperator<Release> change = release -> alongside.apply(release).withSecrets(secrets);
        deploy(customers, STOCK, change, () -> {
            awaitCall(former, secrets);
            awaitCommitsOfEachOther(shop.instancesOf(STOCK));
        });
        deploy(customers, ORDER, change, () -> awaitCall(secrets, former));
        deploy(customers, ACCOUNT, change, () -> awaitCall(secrets, secrets));
    }

    private static void awaitCommitsOfEachOther(List<ShopInstance> pair) {
        for (int i = 0; i < 2; i++) {
            ShopInstance called = pair.get(i);
            ShopInstance commanded = pair.get(1 - i);
            shop.await(commanded + " commits a branch of " + called, () -> commitsOf(called, commanded)
                    .anyMatch(OperationsIT::isAcknowledgedIfPossible));
        }
    }

    /** On MariaDB, only the session that prepared a branch can complete it, so a command to another instance only has to arrive. */
    private static boolean isAcknowledgedIfPossible(Request command) {
        return command.succeeded() || DatabaseServer.isMariaDb();
    }

    private static void awaitCall(Map<String, String> callerSecrets, Map<String, String> receiverSecrets) {
        shop.await("a call goes from " + callerSecrets + " to " + receiverSecrets, () -> shop.traffic()
                .calls()
                .anyMatch(call -> call.worker().release().secrets().equals(callerSecrets)
                        && call.receiver().release().secrets().equals(receiverSecrets)));
    }

    /** Returns the commands that reached an instance without the ledger, for calls that wrote to it. */
    private static Stream<Exchange> withoutTheLedger(Kind kind) {
        return shop.traffic()
                .commands(kind, STOCK)
                .filter(command -> command.worker().release().hasLedger()
                        && !command.receiver().release().hasLedger());
    }

    /** PostgreSQL lets only the preparing role complete a branch. MySQL has no such restriction, and PgBouncer has one role here. */
    private static void awaitCommitUnderAnotherRole(ShopInstance called, ShopInstance commanded) {
        shop.await("COMMIT reaches an instance with another role", () -> commitsOf(called, commanded)
                .anyMatch(commit -> !commit.succeeded() || !DatabaseServer.isDefault()));
    }

    private static Stream<Request> commitsOf(ShopInstance called, ShopInstance commanded) {
        return shop.traffic()
                .commands(Kind.COMMIT, called.service())
                .filter(commit ->
                        commit.worker().equals(called) && commit.receiver().equals(commanded))
                .map(Exchange::request);
    }

    /** MySQL lists the branches of the other environment, so recovery asks to abort them. PostgreSQL lists them per database. */
    private static void awaitRecoveryAlongside(Shop environment, HeldOrder ofTheOther) {
        Instant prepared = Instant.now();
        for (String service : List.of(STOCK, ACCOUNT)) {
            environment.await(
                    "recovery of " + service + " has run",
                    () -> DatabaseServer.isPostgres()
                            ? environment
                                    .instanceOf(service)
                                    .recovery()
                                    .report()
                                    .endedAt()
                                    .filter(prepared::isBefore)
                                    .isPresent()
                            : missingDecision(environment, service, ofTheOther)
                                    .filter(MissingDecision::ofAnotherCopy)
                                    .isPresent());
        }
    }

    private static Optional<MissingDecision> missingDecision(Shop environment, String service, HeldOrder order) {
        return environment.instanceOf(service).recovery().missingDecision(order.transaction());
    }
}
