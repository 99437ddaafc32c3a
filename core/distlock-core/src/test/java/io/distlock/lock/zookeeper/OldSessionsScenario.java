package io.distlock.lock.zookeeper;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.EngineRuntime;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.engine.LockEngineOptions;
import io.distlock.lock.spi.LockStore;
import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import io.distlock.simulation.check.ExclusionChecker;
import io.distlock.simulation.check.FencedResource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Some processes, each with the production engine and store, want one lock of an ensemble, while they are cut off, stopped and killed, and
 * while members and leaders die. Sessions end at different times for clients and servers. Then it is calm, and everybody must be served.
 * Confined to one thread.
 */
final class OldSessionsScenario {

    static final String[] SOMETIMES = {"session ended for the client alone", "contention", "lost"};

    private static final LockKey KEY = LockKey.of("stock", 1);
    private static final Duration SESSION = Duration.ofSeconds(2);
    private static final Duration TROUBLE = Duration.ofSeconds(30);
    private static final Duration CALM_MAX = Duration.ofSeconds(60);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimulatedEnsemble ensemble;
    private final SessionBug bug;
    private final ExclusionChecker exclusion;
    private final FencedResource resource;
    private final List<Node> nodes;
    private boolean calm;

    OldSessionsScenario(Simulation simulation, SessionBug bug) {
        this.simulation = simulation;
        this.random = simulation.newRandom();
        this.ensemble = new SimulatedEnsemble(simulation);
        this.bug = bug;
        this.exclusion = new ExclusionChecker(simulation::fail);
        this.resource = FencedResource.checked(simulation::fail);
        ensemble.make("/distlock");
        ensemble.make("/distlock/locks");
        this.nodes = IntStream.rangeClosed(1, 3 + random.nextInt(2))
                .mapToObj(i -> new Node(simulation.process("node-" + i, random.nextInt(-20_000, 20_001))))
                .toList();
    }

    void play() {
        for (int faults = 6 + random.nextInt(8); faults > 0; faults--) {
            after(millis(TROUBLE.toMillis()), this::breakSomething);
        }
        simulation.runFor(TROUBLE);
        calm = true;
        simulation.trace("calm");
        require(simulation.runUntil(this::areAllServed, CALM_MAX), "Not all were served");
        simulation.runFor(SESSION.multipliedBy(2));
        List<String> left = ensemble.truth().ephemerals(0);
        require(left.isEmpty(), "Left behind: " + left);
    }

    /** Without a stream, since it is asked after every event. */
    private boolean areAllServed() {
        for (Node node : nodes) {
            if (!node.isServed()) {
                return false;
            }
        }
        return true;
    }

    private void breakSomething() {
        Node victim = nodes.get(random.nextInt(nodes.size()));
        Duration time = millis(SESSION.toMillis() * 2);
        switch (random.nextInt(6)) {
            case 0 -> {
                simulation.trace("leader dies, and {} is cut off", victim.process);
                victim.cutOff(time.plus(SESSION));
                after(millis(SESSION.toMillis()), () -> ensemble.changeLeader(time.dividedBy(4)));
            }
            case 1 -> {
                simulation.trace("leader dies");
                ensemble.changeLeader(time);
            }
            case 2 -> loseMember(victim, time);
            case 3 -> {
                simulation.trace("{} stands still", victim.process);
                victim.process.pauseFor(time);
                if (random.nextBoolean()) { // when it has just said that it lives
                    after(time.plus(millis(100)), () -> loseMember(victim, time));
                }
            }
            case 4 -> {
                simulation.trace("{} is killed", victim.process);
                victim.kill();
                after(time, victim::restart);
            }
            default -> {
                simulation.trace("{} is cut off", victim.process);
                victim.cutOff(time);
            }
        }
    }

    private void loseMember(Node client, Duration time) {
        simulation.trace("member dies, and {} is cut off", client.process);
        client.life.connection().killMember();
        client.cutOff(time.plus(SESSION));
    }

    private Duration millis(long bound) {
        return Duration.ofMillis(random.nextLong(bound));
    }

    private void after(Duration delay, Runnable action) {
        simulation.scheduler().schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new AssertionError(otherwise);
        }
    }

    /** The client and the engine of a process, until that is killed. */
    private record Life(SimulatedConnection connection, LockEngine engine) {}

    private final class Node {

        private final VirtualProcess process;
        private final RandomGenerator dice = simulation.newRandom();
        private Life life;
        private int attempts;
        private boolean served;

        Node(VirtualProcess process) {
            this.process = process;
            this.life = begin();
        }

        void cutOff(Duration time) {
            life.connection().cutOff(time);
        }

        void kill() {
            process.kill();
            exclusion.leave(KEY.id(), id());
        }

        void restart() {
            if (!process.isAlive()) {
                process.restart();
                life = begin();
            }
        }

        /** Has had the lock since it is calm. */
        boolean isServed() {
            return served;
        }

        private Life begin() {
            List<SimulatedConnection> links = new ArrayList<>(1);
            LockStore store = new ZooKeeperLockStore(
                    listener -> {
                        links.add(new SimulatedConnection(
                                simulation, ensemble, process, SESSION, listener, bug::session));
                        return links.get(0);
                    },
                    ZooKeeperLockStoreOptions.defaults().withCommandTimeout(Duration.ofSeconds(1)),
                    ZooKeeperLockStore.OFFER,
                    process.scheduler(),
                    bug.signs(process::nanoTime),
                    process::nanoTime);
            LockEngine engine = LockEngine.start(
                    store,
                    LockEngineOptions.defaults().withProcess(process.name()),
                    new EngineRuntime(
                            process.scheduler(), process::nanoTime, process.clock(), process, simulation.newRandom()));
            later(Duration.ofMillis(dice.nextInt(500)), this::work);
            return new Life(links.get(0), engine);
        }

        private void work() {
            attempts++;
            boolean inCalm = calm;
            boolean reads = dice.nextInt(4) == 0;
            LockRequest request = LockRequest.of(KEY)
                    .withMode(reads ? LockMode.READ : LockMode.EXCLUSIVE)
                    .withWaitTime(Duration.ofSeconds(1 + dice.nextInt(20)));
            life.engine().acquireAsync(request).whenComplete((handle, failure) -> {
                try {
                    if (handle == null) {
                        simulation.trace("{} did not get it: {}", id(), failure);
                        simulation.sometimes("contention");
                        later(Duration.ofMillis(dice.nextInt(500)), this::work);
                    } else {
                        hold(handle, reads, inCalm);
                    }
                } catch (RuntimeException e) {
                    simulation.fail(e);
                }
            });
        }

        private void hold(LockHandle handle, boolean reads, boolean inCalm) {
            simulation.trace("{} has {}", id(), handle.fencingToken());
            if (reads) {
                exclusion.enterShared(KEY.id(), id(), () -> isHeld(handle));
            } else {
                exclusion.enter(KEY.id(), id(), () -> isHeld(handle));
                if (!resource.write(KEY.id(), id(), handle.fencingToken()) && isHeld(handle)) {
                    simulation.fail(new AssertionError(id() + " is valid and its token is stale"));
                }
            }
            later(Duration.ofMillis(dice.nextInt(dice.nextInt(4) == 0 ? 6_000 : 600)), () -> {
                if (!isHeld(handle)) {
                    simulation.sometimes("lost");
                }
                exclusion.leave(KEY.id(), id());
                handle.releaseAsync();
                served |= inCalm;
                if (!served) {
                    later(Duration.ofMillis(dice.nextInt(1_000)), this::work);
                }
            });
        }

        /** As {@code isValid()}, without its side effects, since the process may stand still. */
        private static boolean isHeld(LockHandle handle) {
            return !handle.remainingLease().isZero();
        }

        private void later(Duration delay, Runnable task) {
            process.scheduler().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        private String id() {
            return process.name() + "#" + attempts;
        }
    }
}
