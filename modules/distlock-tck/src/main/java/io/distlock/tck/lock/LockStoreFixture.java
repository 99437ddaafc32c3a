package io.distlock.tck.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.AcquireResult.Busy;
import io.distlock.lock.spi.AcquireResult.Granted;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.lock.spi.Renewal;
import io.distlock.lock.spi.RenewalResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Base class of a lock store's contract tests. It opens and closes the stores, and sends the requests that the contracts are written in.
 *
 * <pre>{@code
 * class MyLockStoreTests extends LockStoreFixture implements LockStoreContract, ListingContract {
 *     protected LockStore newStore() { ... }
 *     protected Set<String> leftovers() { ... }
 * }
 * }</pre>
 *
 * <p>The defaults suit a store whose leases expire in real time. A store on a virtual clock overrides {@link #elapse} and {@link #nanoTime}.
 * A store whose locks last as long as a session overrides {@link #takeBriefly}, {@link #endLease}, {@link #askBeforeCrash}, {@link
 * #crashWaiter} and {@link #endAllSessions}.
 *
 * <p>Tests are not retried. A store whose offers or places in a queue expire in real time should let them outlast a test in {@link #newStore},
 * and override {@link #newStoreWithShortOffers}. Otherwise, a pause that is longer than an offer can fail a test.
 *
 * <p>Each test needs a new instance, which is JUnit's default, and an empty store. Every wait fails after two minutes. Not thread-safe.
 */
public abstract class LockStoreFixture {

    /** How long the store under test should retain a token after its grant ends. Tests wait for this cleanup. */
    protected static final Duration TOKEN_MARGIN = Duration.ofSeconds(1);

    /** A lease that outlasts a test. */
    protected static final Duration LEASE = Duration.ofSeconds(30);

    /** A lease whose expiry a test waits for. */
    protected static final Duration SHORT_LEASE = Duration.ofMillis(200);

    /** Longer than the head of a queue may go without repeating its request. */
    private static final Duration HEAD_IS_DEAD = Duration.ofMillis(2_300);

    static final Duration ANSWER_LIMIT = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(10);

    private final List<LockStore> opened = new ArrayList<>();
    private final Map<String, LockStore> homes = new HashMap<>();

    /** The store that receives requests, except those of a process with {@linkplain #openFor its own}. */
    protected LockStore store;

    /** The lock that requests refer to. It is unique to the test, which may replace it. */
    protected LockKey key;

    /** Creates a store as another process would: all stores of a test share their data. The fixture closes it. */
    protected abstract LockStore newStore();

    /**
     * Creates a store as {@link #newStore} does, but one whose offers and places in a queue expire as in production. Only tests that wait for
     * this expiry use it, some alongside a store from {@link #newStore}. Calls {@link #newStore} by default.
     */
    protected LockStore newStoreWithShortOffers() {
        return newStore();
    }

    /** Describes each key, row or node that currently exists. Tests wait until this is empty. */
    protected abstract Set<String> leftovers();

    /** Called between two polls. Advances a virtual clock; does nothing by default. */
    protected void elapse(Duration time) {}

    /** Returns the monotonic time of the store. */
    protected long nanoTime() {
        return System.nanoTime();
    }

    /** Waits until the listener is subscribed. Override it if {@link LockStore#listen} subscribes asynchronously. */
    protected void awaitListening(RecordedHints hints) {}

    /** Returns the result of renewing a lock that another owner holds: {@code TAKEN}, or {@code LOST} if the store cannot detect this. */
    protected RenewalResult renewalOfTakenLock() {
        return RenewalResult.TAKEN;
    }

    /** Returns the maximum number of tokens that one grant reserves. It must exceed 500. */
    protected int tokensMax() {
        return Integer.MAX_VALUE;
    }

    /** Whether {@link LockStore#inspect} shows an offered lock as held by the waiter. False by default. */
    protected boolean inspectShowsOffers() {
        return false;
    }

    /** Acquires the lock with a lease that ends soon after {@link #endLease} at the latest. */
    protected Granted takeBriefly(Owner owner, int tokens) {
        return take(owner, SHORT_LEASE, tokens);
    }

    /** Ends a grant of {@link #takeBriefly}, for example by expiring its session. Does nothing by default. */
    protected void endLease(Owner owner) {}

    /** Queues an owner that is later passed to {@link #crashWaiter}. */
    protected AcquireResult askBeforeCrash(Owner owner) {
        return ask(owner);
    }

    /** Simulates the crash of a waiter, and returns once the store can detect it. The living waiter keeps its place. */
    protected void crashWaiter(Owner owner, Owner living) {
        meanwhile(HEAD_IS_DEAD, () -> ask(living));
    }

    /** Simulates the crash of all processes. Does nothing by default. */
    protected void endAllSessions() {}

    /** Implements {@link LockStoreContract#fixture}. */
    public final LockStoreFixture fixture() {
        return this;
    }

    @BeforeEach
    void openStore() {
        store = open();
        key = LockKey.of("contract", UUID.randomUUID());
    }

    @AfterEach
    void closeStores() {
        opened.forEach(LockStore::close);
    }

    /** Opens a store that is closed after the test. */
    protected LockStore open() {
        LockStore another = newStore();
        opened.add(another);
        return another;
    }

    /** Opens a store that receives all further requests of the process. */
    protected LockStore openFor(String process) {
        LockStore home = open();
        homes.put(process, home);
        return home;
    }

    /** Replaces {@link #store} with one whose offers and places in a queue expire soon. */
    void useShortOffers() {
        store = openWithShortOffers();
    }

    /** Sends all further requests of the process to a store whose offers and places in a queue expire soon. */
    void useShortOffersFor(String process) {
        homes.put(process, openWithShortOffers());
    }

    private LockStore openWithShortOffers() {
        LockStore another = newStoreWithShortOffers();
        opened.add(another);
        return another;
    }

    /** Returns the store that receives the owner's requests. */
    protected LockStore storeOf(Owner owner) {
        return homes.getOrDefault(owner.process(), store);
    }

    /** Creates a unique owner in the process. */
    protected static Owner owner(String process) {
        return new Owner(process, "g-" + UUID.randomUUID());
    }

    /** Requests the lock without queueing. */
    protected AcquireResult tryOnce(Owner owner) {
        return answer(storeOf(owner).acquire(new AcquireCommand(key, owner, LEASE, 1, false, "test")));
    }

    /** Requests the lock, and queues if it is busy. */
    protected AcquireResult ask(Owner owner) {
        return ask(owner, LEASE, 1);
    }

    /** Requests the lock with a lease and a number of tokens, and queues if it is busy. */
    protected AcquireResult ask(Owner owner, Duration lease, int tokens) {
        return answer(storeOf(owner).acquire(new AcquireCommand(key, owner, lease, tokens, true, "test")));
    }

    /** Requests the lock, and asserts that it is granted. */
    protected Granted take(Owner owner) {
        return take(owner, LEASE, 1);
    }

    /** Requests the lock with a lease and a number of tokens, and asserts that it is granted. */
    protected Granted take(Owner owner, Duration lease, int tokens) {
        return granted(ask(owner, lease, tokens));
    }

    /** Releases the owner's grant, offer or place in the queue. */
    protected ReleaseOutcome release(Owner owner) {
        return answer(storeOf(owner).release(key, owner, Duration.ZERO));
    }

    /** Renews the owner's grant for {@link #LEASE}. */
    protected RenewalResult renew(Owner owner) {
        return answer(storeOf(owner).renew(List.of(new Renewal(key, owner, LEASE))))
                .get(0);
    }

    /** Asserts that the lock was granted. */
    protected static Granted granted(AcquireResult result) {
        assertThat(result).isInstanceOf(Granted.class);
        return (Granted) result;
    }

    /** Asserts that the lock was busy. */
    protected static Busy busy(AcquireResult result) {
        assertThat(result).isInstanceOf(Busy.class);
        return (Busy) result;
    }

    /** Waits for the response to a request, and fails the test if the request fails. */
    protected static <T> T answer(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(ANSWER_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (Exception e) {
            throw new AssertionError("The request to the store failed or timed out", e);
        }
    }

    /** Polls until the condition is true, calling {@link #elapse} between polls. */
    protected void eventually(Callable<Boolean> condition) {
        poll(condition, () -> elapse(POLL));
    }

    /** As {@link #eventually}, but advances a virtual clock by less than the limit. Real time is not limited. */
    void eventuallyOnStoppedClock(Duration limit, Callable<Boolean> condition) {
        AtomicLong polls = new AtomicLong();
        poll(condition, () -> elapse(polls.incrementAndGet() < limit.dividedBy(POLL) ? POLL : Duration.ZERO));
    }

    private static void poll(Callable<Boolean> condition, Runnable betweenPolls) {
        await().pollDelay(Duration.ZERO).pollInterval(POLL).atMost(ANSWER_LIMIT).until(() -> {
            if (condition.call()) {
                return true;
            }
            betweenPolls.run();
            return false;
        });
    }

    /** Returns the time since a reading of {@link #nanoTime}. */
    Duration since(long startNanos) {
        return Duration.ofNanos(nanoTime() - startNanos);
    }

    /** Asserts that a keep time has passed. Half of it is enough, because the store may have a coarse clock. */
    void assertKept(Duration keepFor, long startNanos) {
        assertThat(since(startNanos)).as("Time for which the lock was kept").isGreaterThan(keepFor.dividedBy(2));
    }

    /** Asserts that the lock had a lease of about {@link #LEASE} at the given time, however long ago that is. */
    void assertFullLease(long startNanos) {
        Duration left = answer(store.inspect(key)).orElseThrow().leaseLeft();
        assertThat(left.plus(since(startNanos))).as("Lease").isGreaterThan(Duration.ofSeconds(20));
    }

    /** Repeats an action for the given time. */
    private void meanwhile(Duration time, Runnable action) {
        long start = nanoTime();
        eventually(() -> {
            action.run();
            return nanoTime() - start > time.toNanos();
        });
    }

    /** Waits until the store no longer shows the grant. */
    void awaitEnd(Granted grant) {
        eventually(() -> answer(store.inspect(key))
                .filter(found -> found.firstToken() == grant.firstToken())
                .isEmpty());
    }

    /** Waits until the lock is free. */
    protected void awaitFree() {
        eventually(() -> answer(store.inspect(key)).isEmpty());
    }

    AcquireResult askToRead(Owner owner) {
        return askToRead(owner, LEASE, true);
    }

    AcquireResult askToRead(Owner owner, Duration lease, boolean queue) {
        return answer(storeOf(owner).acquire(new AcquireCommand(key, owner, lease, 1, queue, true, "test")));
    }

    AcquireResult tryToRead(Owner owner) {
        return askToRead(owner, LEASE, false);
    }

    /** Returns a new owner that holds the lock. */
    Owner newHolder(String process) {
        return newOwner(process, this::take);
    }

    /** Returns a new owner that has requested the lock, whatever the response. */
    Owner newWaiter(String process) {
        return newOwner(process, this::ask);
    }

    /** Returns a new owner that has requested the lock for reading, whatever the response. */
    Owner newReader(String process) {
        return newOwner(process, this::askToRead);
    }

    /** As {@link #newWaiter}, and asserts that the lock was busy. */
    Owner newBlockedWriter(String process) {
        return newOwner(process, writer -> busy(ask(writer)));
    }

    /** As {@link #newReader}, and asserts that the lock was busy. */
    Owner newBlockedReader(String process) {
        return newOwner(process, reader -> busy(askToRead(reader)));
    }

    private static Owner newOwner(String process, Consumer<Owner> firstRequest) {
        Owner owner = owner(process);
        firstRequest.accept(owner);
        return owner;
    }

    RecordedHints listen(String process) {
        RecordedHints hints = new RecordedHints();
        openFor(process).listen(process, hints);
        awaitListening(hints);
        return hints;
    }

    boolean has(LockCapability capability) {
        return store.capabilities().contains(capability);
    }

    /** Skips a test that needs a second capability. */
    void assume(LockCapability capability) {
        assumeTrue(has(capability), () -> "The store does not declare " + capability);
    }
}
