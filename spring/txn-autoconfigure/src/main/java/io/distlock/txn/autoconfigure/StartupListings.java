package io.distlock.txn.autoconfigure;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.txn.spi.TransactionParticipant;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.ClassUtils;

/**
 * Finds the databases that have prepared branches. Each listing has its own thread, so that an unavailable database delays startup only
 * briefly. Only the startup thread calls it.
 *
 * <p>A login may need a bean, such as a lazy source of passwords, which Spring withholds until the startup thread continues. Startup does
 * not wait for such a listing.
 */
final class StartupListings {

    private static final Logger log = LoggerFactory.getLogger(StartupListings.class);

    /** For the first connection of the process, and for a database that is known to be available. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(10);

    private static final Duration SHORT_WAIT = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(100);

    /** A listing's own thread, and those of the pools that it uses. */
    private static final Pattern LOGIN_THREADS = Pattern.compile("distlock-(txn-startup|txn-sessions|default-route)");

    private final ThreadFactory threads = DaemonThreads.numbered("distlock-txn-startup-");
    private final Queue<TransactionParticipant> found = new ConcurrentLinkedQueue<>();
    private volatile Duration nextWait = LONG_WAIT;

    /** The threads of earlier listings that startup has stopped waiting for. */
    private Set<Long> abandoned = Set.of();

    /** Lists in parallel, and stops waiting once the responses stop. */
    void listUnused(List<StartupRecovery.Pool> pools) throws InterruptedException {
        Semaphore responses = new Semaphore(0);
        pools.forEach(pool -> start(pool.participant(), pool.hasBranches(), responses));
        for (int missing = pools.size(); missing > 0; missing--) {
            if (timesOut(responses, missing, nextWait)) {
                log.info(
                        "Startup continues without the prepared branches of {} slow or unavailable databases", missing);
                nextWait = SHORT_WAIT;
                return;
            }
        }
    }

    /** Lists a database to which the application has just connected. */
    void listConnected(TransactionParticipant database, Callable<Boolean> hasBranches) throws InterruptedException {
        Semaphore response = new Semaphore(0);
        start(database, hasBranches, response);
        var unused = timesOut(response, 1, LONG_WAIT);
    }

    /** Returns the databases with branches that have responded since the last call, however late. */
    List<TransactionParticipant> takeFound() {
        List<TransactionParticipant> taken = new ArrayList<>();
        while (!found.isEmpty()) {
            taken.add(found.remove());
        }
        return taken;
    }

    /** Waits for one response. If this thread blocks all the missing listings, they count as having responded. */
    private boolean timesOut(Semaphore responses, int missing, Duration limit) throws InterruptedException {
        for (long polls = limit.dividedBy(POLL); polls > 0; polls--) {
            if (responses.tryAcquire(POLL.toNanos(), TimeUnit.NANOSECONDS)) {
                return false;
            }
            Set<Long> blocked = loginsBlockedByThisThread();
            if (blocked.stream().filter(each -> !abandoned.contains(each)).count() >= missing) {
                abandoned = blocked;
                responses.release(missing - 1);
                return false;
            }
        }
        abandoned = loginsBlockedByThisThread();
        return true;
    }

    /** Returns thread IDs. Asks the JVM, because Spring does not reveal the owner of its singleton lock. */
    private static Set<Long> loginsBlockedByThisThread() {
        if (!ClassUtils.isPresent("java.lang.management.ManagementFactory", null)) {
            return Set.of();
        }
        long self = Thread.currentThread().getId();
        ThreadMXBean jvm = ManagementFactory.getThreadMXBean();
        return Stream.of(jvm.getThreadInfo(jvm.getAllThreadIds()))
                .filter(thread -> thread != null && thread.getLockOwnerId() == self)
                .filter(thread -> LOGIN_THREADS.matcher(thread.getThreadName()).find())
                .map(ThreadInfo::getThreadId)
                .collect(Collectors.toSet());
    }

    private void start(TransactionParticipant database, Callable<Boolean> hasBranches, Semaphore responses) {
        Runnable listing = () -> {
            try {
                if (hasBranches.call()) {
                    found.add(database);
                }
                nextWait = SHORT_WAIT;
            } catch (Exception e) {
                log.debug("Cannot list the branches of {}; the engine will report it", database.name(), e);
            } finally {
                responses.release();
            }
        };
        threads.newThread(listing).start();
    }
}
