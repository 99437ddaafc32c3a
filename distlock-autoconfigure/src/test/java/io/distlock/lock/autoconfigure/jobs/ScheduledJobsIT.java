package io.distlock.lock.autoconfigure.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisServer;
import io.distlock.devservers.WorkerEvent;
import io.distlock.devservers.WorkerProcess;
import io.distlock.devservers.ZooKeeperServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Five processes with the same jobs, whose clocks are up to 600 ms apart. The minimum hold time cannot make up for a
 * pause of a process or a store, so a tick counts only if every attempt to run a job ended in time, whether it acquired the lock or not.
 */
@Tag("crash")
class ScheduledJobsIT {

    private static final List<Integer> SKEWS_MILLIS = List.of(-300, -150, 0, 150, 300);
    private static final int LATE_MAX_MILLIS = 550;
    private static final int TICKS = 3;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final List<WorkerProcess> processes = new ArrayList<>();
    private static RedisServer redis;
    private static ZooKeeperServer zooKeeper;
    private static List<WorkerEvent> told;
    private static List<Long> punctualTicks;

    @BeforeAll
    static void runJobs() {
        redis = RedisServer.start();
        zooKeeper = ZooKeeperServer.start();
        List<String> options = List.of(
                "-Dlogging.level.root=warn",
                "-Dspring.data.redis.url=" + redis.uri(),
                "-Ddistlock.redis.command-timeout=30s",
                "-Ddistlock.zookeeper.connect-string=" + zooKeeper.connectString(),
                "-Ddistlock.zookeeper.command-timeout=30s",
                "-Ddistlock.zookeeper.acl=open");
        SKEWS_MILLIS.forEach(skew ->
                processes.add(WorkerProcess.launch("jobs" + skew, JobProcess.class, options, Integer.toString(skew))));
        // five new JVMs side by side take their time on a loaded machine
        await().atMost(LIMIT).until(() -> processes.stream().allMatch(ScheduledJobsIT::isReady));
        processes.forEach(process -> process.send("begin"));
        await().atMost(LIMIT).until(() -> punctualTicks(toldSoFar()).size() >= TICKS);
        told = toldSoFar();
        punctualTicks = punctualTicks(told);
    }

    @AfterAll
    static void stop() {
        processes.forEach(WorkerProcess::close);
        redis.close();
        zooKeeper.close();
    }

    @Test
    void jobOnRedisRunsOncePerTick() {
        assertThat(runsPerTick("redis-job")).hasSize(punctualTicks.size()).allSatisfy((tick, runs) -> assertThat(runs)
                .isEqualTo(1));
    }

    @Test
    void jobOnZooKeeperRunsOncePerTick() {
        assertThat(runsPerTick("zookeeper-job"))
                .hasSize(punctualTicks.size())
                .allSatisfy((tick, runs) -> assertThat(runs).isEqualTo(1));
    }

    /** What the test would see if the time to hold the lock at least did nothing. */
    @Test
    void jobThatIsQuickerThanTheClocksAreApartWouldRunSeveralTimes() {
        assertThat(runsPerTick("careless-job"))
                .anySatisfy((tick, runs) -> assertThat(runs).isGreaterThan(1));
    }

    private static Map<Long, Long> runsPerTick(String job) {
        return told.stream()
                .filter(event -> event.is("run", job) && punctualTicks.contains(event.number("tick")))
                .collect(Collectors.groupingBy(event -> event.number("tick"), TreeMap::new, Collectors.counting()));
    }

    /** A late attempt can hold its lock into the next tick, so the previous tick must be punctual too. */
    private static List<Long> punctualTicks(List<WorkerEvent> events) {
        Map<Long, Long> timelyAttempts = events.stream()
                .filter(event -> event.name().equals("attempt") && event.number("late") <= LATE_MAX_MILLIS)
                .collect(Collectors.groupingBy(event -> event.number("tick"), TreeMap::new, Collectors.counting()));
        timelyAttempts.values().removeIf(count -> count < SKEWS_MILLIS.size() * JobProcess.JOBS);
        return timelyAttempts.keySet().stream()
                .filter(tick -> timelyAttempts.containsKey(tick - 1))
                .toList();
    }

    private static boolean isReady(WorkerProcess process) {
        return process.told().stream().anyMatch(event -> event.name().equals("ready"));
    }

    private static List<WorkerEvent> toldSoFar() {
        return processes.stream().flatMap(process -> process.told().stream()).toList();
    }
}
