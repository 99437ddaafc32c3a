package io.distlock.txn.engine;

import io.distlock.simulation.Simulation;
import io.distlock.simulation.VirtualProcess;
import io.distlock.simulation.network.Faults;
import io.distlock.simulation.network.SimulatedNetwork;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.log.jdbc.LogCopies;
import io.distlock.txn.recovery.Recovery;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Resolution;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * As {@link RemoteScenario}, in the middle of a deployment: the instances of the called service see different databases. A copy of the
 * environment lists the same prepared branches, as on a shared MySQL server, and recovers from its copy of the log. Confined to one thread.
 */
final class DeploymentScenario {

    static final String[] SOMETIMES = Stream.concat(
                    Stream.of(RemoteScenario.SOMETIMES), Stream.of("copy tried to abort"))
            .toArray(String[]::new);

    static final String[] SOMETIMES_WITH_LONG_OUTAGE = FailoverScenario.SOMETIMES;

    private static final String ORIGINAL = "production";
    private static final String COPY = "staging";

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final RandomGenerator random;
    private final RemoteWorld remote;

    DeploymentScenario(Simulation simulation, RemoteBug bug) {
        this.simulation = simulation;
        this.random = simulation.newRandom();
        this.network = new SimulatedNetwork(simulation, Faults.drawn(random));
        SimulatedLogServer server = logIn(ORIGINAL);
        NetworkedLog log = new NetworkedLog(
                server, client -> new NetworkedDecisionLog(simulation, network, client, server, TransactionBug.NONE));
        this.remote = new RemoteWorld(
                new SimulatedWorld(simulation, network, log),
                new LinkedHashMap<>(),
                new RemoteHistory(simulation, log),
                bug);
        remote.services().put("orders", new SimulatedService(remote, "orders", database("billing"), true, 2));
    }

    void play() {
        remote.services().put("inventory", new SimulatedService(remote, "inventory", views(), false));
        remote.play(new Copy());
    }

    /** The first instance has another database than the second. */
    void playWithWrongDatabase() {
        playWithLongOutage(List.of(database("other")), List.of(database("stock")));
    }

    /** The sum of the hashes of these two databases has the same seven digits as the hash of the first. */
    void playWithCollidingTenant() {
        SimulatedParticipant stock = database("stock");
        playWithLongOutage(List.of(stock), List.of(stock, database("tenant4704741")));
    }

    /** The second instance cannot reach its last database for longer than an initiator waits for a witness. */
    private void playWithLongOutage(List<SimulatedParticipant> first, List<SimulatedParticipant> second) {
        SimulatedService inventory = new SimulatedService(remote, "inventory", List.of(first, second), false);
        remote.services().put("inventory", inventory);
        SimulatedParticipant database = second.get(second.size() - 1);
        VirtualProcess instance = inventory.instances.get(1).process();
        int from = random.nextInt(4_000);
        var unusedStart =
                simulation.scheduler().schedule(() -> database.route(instance, true), from, TimeUnit.MILLISECONDS);
        var unusedEnd = simulation
                .scheduler()
                .schedule(() -> database.route(instance, false), from + 30_000, TimeUnit.MILLISECONDS);
        remote.play();
    }

    /** The second instance adds a database, replaces the only one, or replaces one of two. */
    private List<List<SimulatedParticipant>> views() {
        SimulatedParticipant stock = database("stock");
        SimulatedParticipant added = database("ledger");
        return switch (random.nextInt(3)) {
            case 0 -> List.of(List.of(stock), List.of(stock, added));
            case 1 -> List.of(List.of(stock), List.of(added));
            default -> List.of(List.of(stock, database("archive")), List.of(stock, added));
        };
    }

    private SimulatedParticipant database(String name) {
        return new SimulatedParticipant(remote.world(), name, TransactionBug.NONE).askedByOthers(random.nextBoolean());
    }

    private SimulatedLogServer logIn(String database) {
        return new SimulatedLogServer(
                simulation,
                simulation.process(database + "-log"),
                TransactionBug.NONE,
                LogCopies.in(database, simulation.newRandom()));
    }

    /** The copy takes no calls; it only runs recovery. */
    private final class Copy implements SimulatedActor {

        private final VirtualProcess process = simulation.process(COPY);
        private final SimulatedLogServer server = logIn(COPY);

        @Override
        public VirtualProcess process() {
            return process;
        }

        @Override
        public void start() {
            List<SimulatedParticipant> databases = remote.services().get("inventory").databases;
            EngineSetup setup = EngineSetup.of(
                    new CopiedLog(process, server),
                    new ServiceCalls(remote, process, databases, databases),
                    new EngineRuntime(process.scheduler(), process::nanoTime, process.clock(), simulation.newRandom()),
                    EngineOptions.of(COPY));
            new Recovery(setup, remote.world().recovery(), transaction -> false, inDoubt -> false, Optional.empty())
                    .start();
        }
    }

    private final class CopiedLog extends NetworkedDecisionLog {

        CopiedLog(VirtualProcess client, SimulatedLogServer server) {
            super(
                    DeploymentScenario.this.simulation,
                    DeploymentScenario.this.network,
                    client,
                    server,
                    TransactionBug.NONE);
        }

        @Override
        public CompletionStage<Resolution> abort(DecisionRecord record) {
            remote.world().simulation().sometimes("copy tried to abort");
            return remote.bug() != RemoteBug.COPIED_LOG_ABORTS && LogCopies.isOfAnotherCopy(COPY, record.transaction())
                    ? CompletableFuture.failedFuture(new DecisionLogException("Belongs to another copy"))
                    : super.abort(record);
        }
    }
}
