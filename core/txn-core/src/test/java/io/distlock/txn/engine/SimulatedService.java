package io.distlock.txn.engine;

import io.distlock.txn.remote.RemoteKeys;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A service: its databases, and instances of which any may receive a call or a command. Confined to one thread. */
final class SimulatedService {

    static final RemoteKeys KEYS =
            new RemoteKeys("k1", Map.of("k1", "secret of the simulated services".getBytes(StandardCharsets.US_ASCII)));

    final String name;
    final List<SimulatedParticipant> databases;
    final List<ServiceInstance> instances;

    /** Whether it calls other services while it works for a call. */
    boolean forwardsCalls = true;

    SimulatedService(RemoteWorld remote, String name, SimulatedParticipant database, boolean begins, int instances) {
        this(remote, name, Collections.nCopies(instances, List.of(database)), begins);
    }

    /** @param views the databases of each instance */
    SimulatedService(RemoteWorld remote, String name, List<List<SimulatedParticipant>> views, boolean begins) {
        this.name = name;
        this.databases = views.stream().flatMap(List::stream).distinct().toList();
        this.instances = Stream.iterate(1, number -> number + 1)
                .limit(views.size())
                .map(number -> new ServiceInstance(remote, this, name + "-" + number, views.get(number - 1), begins))
                .toList();
    }

    ServiceInstance any(RandomGenerator dice) {
        return instances.get(dice.nextInt(instances.size()));
    }
}
