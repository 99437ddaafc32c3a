package io.distlock.lock.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockKey;
import io.distlock.lock.ReleaseOutcome;
import io.distlock.lock.spi.AcquireCommand;
import io.distlock.lock.spi.AcquireResult;
import io.distlock.lock.spi.LockStore;
import io.distlock.lock.spi.Owner;
import io.distlock.simulation.Seeds;
import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.zookeeper.data.ACL;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The container of a lock is removed when it is empty, and the sequence numbers of its nodes restart. */
@Tag("slow")
class ContainerRemovalSimulationTests {

    private static final LockKey KEY = LockKey.of("stock", 1);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final String REMOVED = "container removed";

    @Test
    void heldLockIsNotGrantedAfterForcedRelease() {
        Seeds.first(300).sometimes(REMOVED).run(simulation -> forceRelease(simulation, SimulatedSession::new));
    }

    @Test
    void trustingAFailedDeletionIsCaught() {
        Function<Duration, SimulatedSession> broken = timeout -> new SimulatedSession(timeout) {
            @Override
            public CompletableFuture<String> delete(String path, int version) {
                return super.delete(path, version).exceptionally(failure -> path);
            }
        };

        Seeds.Finding finding = Seeds.first(1_000)
                .sometimes(REMOVED)
                .mustCatch("failed deletion is trusted", simulation -> forceRelease(simulation, broken));

        assertThat(finding.failure()).hasMessageContaining("second holder");
    }

    @Test
    void clientDeletesContainersBeyondWhatTheServerRemovesInAMinute() {
        Simulation simulation = Simulation.withSeed(1);
        List<String> deleted = new ArrayList<>();
        Client client = new Client(simulation, ensemble(simulation), "a", timeout -> new SimulatedSession(timeout) {
            @Override
            public CompletableFuture<String> delete(String path, int version) {
                deleted.add(path);
                return super.delete(path, version);
            }

            @Override
            public CompletableFuture<String> createEphemeral(String path, List<ACL> acl) {
                return new CompletableFuture<>(); // versions are not simulated, so their reads remain pending
            }
        });

        for (int i = 0; i < 10_002; i++) {
            client.use(LockKey.of("order", i), 1);
        }
        for (int i = 0; i < 10_002; i++) {
            client.store.versions().orElseThrow().read(LockKey.of("order", i), TIMEOUT);
        }

        for (LockPaths paths : List.of(LockPaths.ofLocks("/distlock"), LockPaths.ofVersions("/distlock"))) {
            assertThat(deleted)
                    .contains(paths.node(LockKey.of("order", 0)), paths.node(LockKey.of("order", 1)))
                    .doesNotContain(paths.node(LockKey.of("order", 2)));
        }
    }

    /** An operator evicts a disconnected or paused holder, whose own release arrives after another client has acquired the lock. */
    private static void forceRelease(Simulation simulation, Function<Duration, SimulatedSession> sessions) {
        RandomGenerator random = simulation.newRandom();
        SimulatedEnsemble ensemble = ensemble(simulation);
        Client evicted = new Client(simulation, ensemble, "a", sessions);
        Client other = new Client(simulation, ensemble, "b", sessions);
        evicted.use(KEY, random.nextInt(4));
        long token = evicted.hold(KEY);
        simulation.runFor(Duration.ofMillis(random.nextInt(30)));

        Duration outage = Duration.ofMillis(2_000 + random.nextInt(3_000));
        if (random.nextInt(4) == 0) {
            evicted.process.pauseFor(outage);
        } else {
            evicted.connections.get(0).killMember();
            evicted.connections.get(0).cutOff(outage);
        }
        simulation.runFor(Duration.ofMillis(500));
        CompletionStage<ReleaseOutcome> lateRelease =
                CompletableFuture.completedFuture(KEY).thenComposeAsync(evicted::release, evicted.process);
        assertThat(other.await(other.store.forceRelease(KEY, token))).isEqualTo(ReleaseOutcome.RELEASED);
        simulation.runFor(Duration.ofMillis(random.nextInt(1_500)));
        if (!ensemble.truth().has(LockPaths.ofLocks("/distlock").node(KEY))) {
            simulation.sometimes(REMOVED);
        }
        other.use(KEY, random.nextInt(3));
        long nextToken = other.hold(KEY);
        evicted.await(lateRelease);

        assertThat(nextToken).isGreaterThan(token);
        assertThat(evicted.tryAcquire(KEY)).as("attempt of a second holder").isInstanceOf(AcquireResult.Busy.class);
    }

    private static SimulatedEnsemble ensemble(Simulation simulation) {
        SimulatedEnsemble ensemble = new SimulatedEnsemble(simulation);
        ensemble.make("/distlock");
        ensemble.make("/distlock/locks");
        return ensemble;
    }

    /** A process with the production store. Confined to one thread. */
    private static final class Client {

        private final Simulation simulation;
        private final VirtualProcess process;
        private final List<SimulatedConnection> connections = new ArrayList<>(1);
        private final LockStore store;
        private int attempts;

        Client(
                Simulation simulation,
                SimulatedEnsemble ensemble,
                String name,
                Function<Duration, SimulatedSession> sessions) {
            this.simulation = simulation;
            this.process = simulation.process(name);
            this.store = new ZooKeeperLockStore(
                    listener -> {
                        connections.add(
                                new SimulatedConnection(simulation, ensemble, process, TIMEOUT, listener, sessions));
                        return connections.get(0);
                    },
                    ZooKeeperLockStoreOptions.defaults().withCommandTimeout(TIMEOUT),
                    ZooKeeperLockStore.OFFER,
                    process.scheduler(),
                    new SignsOfLife(process::nanoTime),
                    process::nanoTime);
        }

        void use(LockKey key, int times) {
            for (int i = 0; i < times; i++) {
                hold(key);
                await(release(key));
            }
        }

        long hold(LockKey key) {
            return ((AcquireResult.Granted) tryAcquire(key)).firstToken();
        }

        AcquireResult tryAcquire(LockKey key) {
            attempts++;
            return await(store.acquire(new AcquireCommand(key, owner(), TIMEOUT, 1, false, "test")));
        }

        CompletionStage<ReleaseOutcome> release(LockKey key) {
            return store.release(key, owner(), Duration.ZERO);
        }

        <T> T await(CompletionStage<T> stage) {
            CompletableFuture<T> future = stage.toCompletableFuture();
            assertThat(simulation.runUntil(future::isDone, TIMEOUT)).isTrue();
            return future.join();
        }

        private Owner owner() {
            return new Owner(process.name(), "g" + attempts);
        }
    }
}
