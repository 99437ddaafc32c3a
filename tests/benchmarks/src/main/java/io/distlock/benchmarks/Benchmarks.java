package io.distlock.benchmarks;

import io.distlock.benchmarks.aged.Aged;
import io.distlock.benchmarks.aged.MessageDelay;
import io.distlock.benchmarks.faults.Faults;
import io.distlock.benchmarks.features.Features;
import io.distlock.benchmarks.lock.DatabaseLocks;
import io.distlock.benchmarks.lock.LockedTransactions;
import io.distlock.benchmarks.lock.QuorumLocks;
import io.distlock.benchmarks.lock.RedisLocks;
import io.distlock.benchmarks.lock.SentinelLocks;
import io.distlock.benchmarks.lock.ZooKeeperLocks;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.benchmarks.messages.Messages;
import io.distlock.benchmarks.messages.RocketMessages;
import io.distlock.benchmarks.order.Orders;
import io.distlock.benchmarks.outages.Outages;
import io.distlock.benchmarks.overload.Overload;
import io.distlock.benchmarks.process.ProcessCosts;
import io.distlock.benchmarks.reactive.PlainRequests;
import io.distlock.benchmarks.soak.Soak;
import io.distlock.benchmarks.start.Starts;
import io.distlock.benchmarks.txn.AnnotationCosts;
import io.distlock.benchmarks.txn.Transfers;
import io.distlock.benchmarks.txn.UnannotatedMethod;
import io.distlock.benchmarks.waiting.Waiting;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Runs the benchmarks whose names are given, or all except {@code soak}: {@code redis zookeeper --rounds=7 --seconds=2}. Each starts its
 * own servers. {@link Arguments} lists the options. See docs/contributing/benchmarks.md.
 */
public final class Benchmarks {

    private static final String SOAK = "soak";
    private static final Set<String> WITH_LATENCY = Set.of("database", "redis");

    private Benchmarks() {}

    public static void main(String... commandLine) {
        int status = 0;
        try {
            run(new Arguments(commandLine));
        } catch (Throwable failure) {
            failure.printStackTrace();
            status = 1;
        }
        System.exit(status); // some libraries leave threads behind
    }

    private static void run(Arguments arguments) throws Exception {
        Map<String, Subject> subjects = subjects(arguments);
        List<String> chosen = arguments.names();
        if (!subjects.keySet().containsAll(chosen)) {
            throw new IllegalArgumentException("There is " + subjects.keySet() + ", not all of " + chosen);
        }
        if (chosen.isEmpty()) {
            subjects.remove(SOAK);
        } else {
            subjects.keySet().retainAll(chosen);
        }
        Duration latency = arguments.latency();
        if (!latency.isZero() && !WITH_LATENCY.containsAll(subjects.keySet())) {
            throw new IllegalArgumentException(
                    "--latency applies only to database and redis, not to all of " + subjects.keySet());
        }
        String suffix = latency.isZero() ? "" : "-" + TimeUnit.MICROSECONDS.convert(latency) + "us";
        for (Map.Entry<String, Subject> subject : subjects.entrySet()) {
            subject.getValue().compare(arguments.comparison().reportingTo(subject.getKey() + suffix));
        }
    }

    private static Map<String, Subject> subjects(Arguments arguments) {
        Map<String, Subject> subjects = new TreeMap<>();
        subjects.put("redis", new RedisLocks(arguments.locks(), arguments.latency()));
        subjects.put("sentinel", new SentinelLocks());
        subjects.put("zookeeper", new ZooKeeperLocks(arguments.locks()));
        subjects.put("quorum", new QuorumLocks());
        subjects.put("database", new DatabaseLocks(arguments.locks(), arguments.latency(), arguments.databases()));
        subjects.put("locked-transactions", new LockedTransactions(arguments.release(), arguments.databases()));
        subjects.put("transfers", new Transfers());
        subjects.put("unannotated", new UnannotatedMethod());
        subjects.put("webflux", new PlainRequests(arguments.release()));
        subjects.put("annotations", new AnnotationCosts());
        subjects.put("features", new Features());
        subjects.put("orders", new Orders());
        subjects.put("overload", new Overload(arguments.databases()));
        subjects.put("faults", new Faults(arguments.release(), arguments.orderInterval()));
        subjects.put("outages", new Outages(arguments.release(), arguments.seed()));
        subjects.put("aged", new Aged(arguments.databases()));
        subjects.put("waiting", new Waiting());
        subjects.put("messages", new Messages(arguments.drainedMessages()));
        subjects.put("message-delay", new MessageDelay());
        subjects.put("rocketmq", new RocketMessages());
        subjects.put("process", new ProcessCosts());
        subjects.put("start", new Starts());
        subjects.put(SOAK, new Soak(arguments.soakDuration()));
        return subjects;
    }
}
