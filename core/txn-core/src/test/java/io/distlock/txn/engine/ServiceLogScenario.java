package io.distlock.txn.engine;

import io.distlock.simulation.Simulation;
import io.distlock.simulation.network.Faults;
import io.distlock.simulation.network.SimulatedNetwork;
import io.distlock.txn.recovery.RecoveryOptions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * As {@link RemoteScenario}, but each service has its own log, and two services initiate transactions. Sometimes a third instance of a service
 * uses another log under the same service name. Confined to one thread.
 */
final class ServiceLogScenario {

    static final String[] SOMETIMES = Stream.concat(
                    Stream.of(RemoteScenario.SOMETIMES),
                    Stream.of(
                            "log GET: commit",
                            "log GET: abort",
                            "log GET: undecided",
                            "log GET: orphaned",
                            "log GET: foreign",
                            "log GET: unsigned",
                            "log GET: timeout",
                            "log POST: commit",
                            "log POST: abort",
                            "log POST: retired",
                            "log POST: foreign",
                            "log POST: unsigned",
                            "log POST: timeout"))
            .toArray(String[]::new);

    private final RandomGenerator random;
    private final LogPerService logs;
    private final RemoteWorld remote;

    ServiceLogScenario(Simulation simulation, RemoteBug bug) {
        this.random = simulation.newRandom();
        SimulatedNetwork network = new SimulatedNetwork(simulation, Faults.drawn(random));
        this.logs = new LogPerService(simulation, network);
        SimulatedWorld world = new SimulatedWorld(
                simulation, network, logs, recovery(), new Trouble(simulation, network), new TransactionHistory(logs));
        this.remote = new RemoteWorld(world, new LinkedHashMap<>(), new RemoteHistory(simulation, logs), bug);
        add("orders", "billing", true);
        add("inventory", "stock", true);
        if (random.nextBoolean()) {
            add("payment", "ledger", false);
        }
    }

    void play() {
        remote.play();
    }

    /** Sometimes aborts transactions of live coordinators, and sometimes needs several pages. */
    private RecoveryOptions recovery() {
        Duration patience = Duration.ofMillis(random.nextBoolean() ? 200 : 4000);
        int pageSize = random.nextBoolean() ? 2 : 1000;
        return new RecoveryOptions(
                        Duration.ofMillis(800), patience, Duration.ofMillis(100), 1000, pageSize, Duration.ofDays(30))
                .withKeepUnconfirmed(SimulatedWorld.KEEP_UNCONFIRMED);
    }

    private void add(String name, String database, boolean initiates) {
        boolean cloned = initiates && random.nextInt(4) == 0;
        SimulatedParticipant participant = new SimulatedParticipant(remote.world(), database, TransactionBug.NONE)
                .askedByOthers(random.nextBoolean());
        SimulatedService service = new SimulatedService(remote, name, participant, initiates, cloned ? 3 : 2);
        remote.services().put(name, service);
        logs.add(name, service.instances.subList(0, 2));
        if (cloned) {
            logs.add(name, service.instances.subList(2, 3));
        }
    }
}
