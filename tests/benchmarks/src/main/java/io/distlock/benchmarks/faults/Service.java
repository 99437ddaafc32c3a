package io.distlock.benchmarks.faults;

import io.distlock.devservers.Await;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The processes of one service behind its balancer. Confined to one thread. */
final class Service implements AutoCloseable {

    private static final int REPLICAS = 2;
    private static final int EXIT_SIGKILL = 137;
    private static final int EXIT_SIGTERM = 143;

    private final String name;
    private final JavaCommand java;
    private final ReverseProxy balancer;
    private final List<Instance> instances = new ArrayList<>();

    private record Instance(int port, WorkerProcess process) {}

    Service(String name, JavaCommand java, ReverseProxy balancer) {
        this.name = name;
        this.java = java;
        this.balancer = balancer;
    }

    int oldestPort() {
        return instances.get(0).port();
    }

    void startMissingInstances() {
        start(REPLICAS - instances.size());
    }

    /** Kills an instance during one of its orders. The balancer notices at once. */
    void kill(Breakpoint breakpoint) {
        Instance victim = instances.get(0);
        breakpoint.suspendOrderOn(victim.port(), () -> {
            balancer.remove(victim.port());
            victim.process().kill();
        });
        awaitExit(victim, EXIT_SIGKILL);
    }

    /** Replaces each instance as Kubernetes does with {@code maxSurge: 1}, and the shortest {@code preStop} that drains it. */
    void rollingRestart(Breakpoint breakpoint) {
        for (Instance old : List.copyOf(instances)) {
            start(1);
            breakpoint.suspendOrderOn(old.port(), () -> balancer.remove(old.port()));
            Await.until(name + " is drained", TestTimeout.LIMIT, () -> balancer.isIdle(old.port()));
            old.process().terminate();
            awaitExit(old, EXIT_SIGTERM);
        }
    }

    @Override
    public void close() {
        instances.forEach(instance -> instance.process().close());
    }

    private void start(int count) {
        List<Instance> started = Stream.generate(this::launch).limit(count).toList();
        instances.addAll(started);
        for (Instance instance : started) {
            instance.process().awaitReady();
            balancer.add(instance.port());
        }
    }

    private Instance launch() {
        int port = FreePorts.next();
        return new Instance(port, WorkerProcess.launch(name + "-" + port, java, name, "--server.port=" + port));
    }

    private void awaitExit(Instance instance, int expected) {
        int status = instance.process().awaitEnd();
        if (status != expected) {
            throw new IllegalStateException(
                    "%s-%d exited with %d instead of %d".formatted(name, instance.port(), status, expected));
        }
        instances.remove(instance);
    }
}
