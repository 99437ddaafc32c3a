package io.distlock.txn.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** What the instances of services share, besides the world of all scenarios. The services are filled in one after the other. */
record RemoteWorld(SimulatedWorld world, Map<String, SimulatedService> services, RemoteHistory history, RemoteBug bug) {

    /** @param others actors that belong to no service */
    void play(SimulatedActor... others) {
        List<SimulatedActor> actors = new ArrayList<>(List.of(others));
        services.values().forEach(service -> {
            actors.addAll(service.databases);
            actors.addAll(service.instances);
        });
        world.play(actors, this::unrest);
        history.check(databases());
    }

    List<SimulatedParticipant> databases() {
        return services.values().stream()
                .flatMap(service -> service.databases.stream())
                .toList();
    }

    private List<Object> unrest() {
        List<Object> unrest = new ArrayList<>();
        services.values().forEach(service -> {
            service.instances.stream()
                    .filter(instance -> !instance.isQuiet())
                    .forEach(instance -> unrest.add(instance.process().name()));
            service.databases.forEach(database -> unrest.addAll(database.unrest()));
        });
        return unrest;
    }
}
