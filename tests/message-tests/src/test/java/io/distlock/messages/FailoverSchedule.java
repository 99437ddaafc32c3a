package io.distlock.messages;

import static io.distlock.messages.Bookkeeper.ORDER;
import static io.distlock.messages.Bookkeeper.SERVICES;
import static io.distlock.messages.Bookkeeper.SILENT_KEY;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.ReplicatedDatabase;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionId;
import io.distlock.txn.engine.ProtocolProbe.Point;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One failover of each database of a {@link ReplicatedShop}, each while two orders are between their votes and phase two. */
record FailoverSchedule(long seed, List<Step> steps) {

    /** Other orders use higher keys, so that they keep running while orders are held. */
    static final int HELD_KEY = SILENT_KEY + 1;

    private static final Logger log = LoggerFactory.getLogger(FailoverSchedule.class);

    /** The first attempts can fail on connections to the former primary, and prove nothing about the standby. */
    private static final int COMMITS_ON_STANDBY = 3;

    private static final int COMMITS_MIN = 6;
    private static final int LOG_QUERIES_ON_STANDBY = 4;

    enum Failure {
        CRASH,
        ISOLATION,
        /** The standby is cut off first, and an administrator ends the sessions that wait for it. Their commits are on the primary alone. */
        ISOLATION_AFTER_STALL,
        /** A planned switchover that leaves the sessions of the former primary open. A third order is between its last write and its vote. */
        SWITCHOVER
    }

    /**
     * One failover.
     *
     * @param point where the orders are held
     * @param pause the time before the failure, and between its stages
     */
    record Step(String service, Failure failure, Point point, Duration pause) {}

    static FailoverSchedule of(long seed) {
        return of(seed, List.of(Failure.CRASH, Failure.ISOLATION, Failure.ISOLATION_AFTER_STALL));
    }

    static FailoverSchedule ofSwitchovers(long seed) {
        return of(seed, Collections.nCopies(SERVICES.size(), Failure.SWITCHOVER));
    }

    private static FailoverSchedule of(long seed, List<Failure> kinds) {
        Random random =
                new Random(new SplittableRandom(seed).nextLong()); // Random alone starts alike for adjacent seeds
        List<String> services = shuffled(SERVICES, random);
        List<Failure> failures = shuffled(kinds, random);
        return new FailoverSchedule(
                seed,
                IntStream.range(0, services.size())
                        .mapToObj(i -> step(services.get(i), failures.get(i), random))
                        .toList());
    }

    void run(ReplicatedShop shop) {
        for (Step step : steps) {
            shop.placeUntilSuccess("before-" + step.service(), HELD_KEY);
            pause(step);
            log.warn("Starting {}", step);
            failOver(shop, step);
            log.warn("Promoted the standby of {}", step.service());
            if (step.service().equals(ORDER)) {
                // The lease can still expire after the promotion, which would roll back the orders that the next step
                // holds.
                shop.awaitLeaseRenewal();
            }
        }
        shop.placeUntilSuccess("last", HELD_KEY);
    }

    /** Once there is a decision, a called service can read it and commit before its database fails. */
    private static Step step(String service, Failure failure, Random random) {
        boolean decided = random.nextBoolean() && service.equals(ORDER) && failure != Failure.ISOLATION_AFTER_STALL;
        return new Step(
                service,
                failure,
                decided ? Point.AFTER_DECISION : Point.BEFORE_DECISION,
                Duration.ofMillis(500 + random.nextInt(1500)));
    }

    private static void failOver(ReplicatedShop shop, Step step) {
        ReplicatedDatabase database = shop.database(step.service());
        // A standby cannot release a message either, which would hide a false acknowledgement of the XA branch.
        List<HeldOrder> held = List.of(
                shop.hold("held-" + step.service(), HELD_KEY, step.point()),
                shop.hold("silent-" + step.service(), SILENT_KEY, step.point()));
        switch (step.failure()) {
            case CRASH -> database.crashPrimary();
            case ISOLATION -> database.isolatePrimary();
            case ISOLATION_AFTER_STALL -> {
                database.cutReplication();
                held.forEach(HeldOrder::release);
                pause(step);
                await().atMost(TestTimeout.LIMIT).ignoreExceptions().untilAsserted(database.writable()::endSessions);
                pause(step);
                database.isolatePrimary();
            }
            case SWITCHOVER -> {
                switchOver(shop, step, held);
                return;
            }
        }
        pause(step);
        database.routeToStandby();
        if (step.service().equals(ORDER)) {
            awaitLogQueriesOnStandby(shop, held);
        } else {
            awaitCommitOnStandby(shop, shop.requests(step.service()), held);
        }
        database.promote();
    }

    private static void switchOver(ReplicatedShop shop, Step step, List<HeldOrder> voted) {
        ReplicatedDatabase database = shop.database(step.service());
        List<HeldOrder> held = new ArrayList<>(voted);
        held.add(shop.holdBeforeVote("unvoted-" + step.service(), step.service()));
        database.switchOver();
        held.forEach(HeldOrder::release);
        if (!DatabaseServer.isPostgres()) { // a former PostgreSQL primary waits for its standby until it stops
            held.forEach(HeldOrder::awaitResponse);
        }
        pause(step);
        database.crashPrimary();
        held.forEach(HeldOrder::awaitResponse);
    }

    /** The called services ask for the decision as long as their branches are prepared. */
    private static void awaitLogQueriesOnStandby(ReplicatedShop shop, List<HeldOrder> held) {
        int before = shop.requests(ORDER).logQueries();
        await("the log is queried on the standby")
                .atMost(TestTimeout.LIMIT)
                .until(() -> shop.requests(ORDER).logQueries() >= before + LOG_QUERIES_ON_STANDBY
                        || SERVICES.stream()
                                .filter(service -> !service.equals(ORDER))
                                .allMatch(service ->
                                        shop.database(service).writable().preparedTransactions() == 0));
        held.forEach(HeldOrder::release);
        held.forEach(HeldOrder::awaitResponse);
    }

    /** After a false acknowledgement, this waits until the decision is deleted: before that, recovery would hide the fault. */
    private static void awaitCommitOnStandby(ReplicatedShop shop, ProtocolRequests requests, List<HeldOrder> held) {
        Map<TransactionId, Integer> refusedBefore = held.stream()
                .map(HeldOrder::transaction)
                .collect(Collectors.toMap(transaction -> transaction, requests::refusedCommits));
        held.forEach(HeldOrder::release);
        for (HeldOrder order : held) {
            TransactionId transaction = order.transaction();
            int refusals = Math.max(COMMITS_MIN, refusedBefore.getOrDefault(transaction, 0) + COMMITS_ON_STANDBY);
            // An order that rolls back gets a response without any COMMIT.
            await("COMMIT is tried on the standby")
                    .atMost(TestTimeout.LIMIT)
                    .until(() -> requests.refusedCommits(transaction) >= refusals
                            || ((requests.commits(transaction) > 0 || order.hasResponse())
                                    && !shop.hasDecision(transaction)));
        }
    }

    /** Lets the other orders run into the present state. No assertion depends on how far they get. */
    private static void pause(Step step) {
        await().pollDelay(step.pause()).atMost(TestTimeout.LIMIT).until(() -> true);
    }

    private static <T> List<T> shuffled(List<T> values, Random random) {
        List<T> shuffled = new ArrayList<>(values);
        Collections.shuffle(shuffled, random);
        return shuffled;
    }
}
