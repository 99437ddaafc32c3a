package io.distlock.samples.microservices.demo;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.TcpProxy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Two instances of each service, with proxies in front of their ports and their database connections. Confined to one thread. */
final class Deployment implements AutoCloseable {

    private static final int INSTANCES = 2;

    /** Faults affect calls from other services and the database connections. Customers still reach the instance. */
    record Node(Service service, Instance instance, List<TcpProxy> proxies) {

        void partition() {
            proxies.forEach(TcpProxy::partition);
        }

        void pause() {
            proxies.forEach(TcpProxy::pause);
        }

        void heal() {
            proxies.forEach(TcpProxy::heal);
            proxies.forEach(TcpProxy::resume);
        }
    }

    private final List<Node> nodes = new ArrayList<>();

    Deployment(DatabaseServer server, List<Service> services) throws IOException, InterruptedException {
        int count = services.size() * INSTANCES;
        int firstPort = FreePorts.nextRow(count);
        List<TcpProxy> entrances = new ArrayList<>();
        List<String> settings = new ArrayList<>();
        settings.add("--logging.level.root=off");
        settings.add("--distlock.txn.services="
                + String.join(",", services.stream().map(Service::name).toList()));
        for (int i = 0; i < count; i++) {
            entrances.add(TcpProxy.start("127.0.0.1", firstPort + i));
            settings.add("--spring.cloud.discovery.client.simple.instances.%s[%d].uri=http://127.0.0.1:%d"
                    .formatted(
                            services.get(i / INSTANCES).name(),
                            i % INSTANCES,
                            entrances.get(i).port()));
        }
        try {
            for (int i = 0; i < count; i++) {
                Service service = services.get(i / INSTANCES);
                TcpProxy database = TcpProxy.start(server.host(), server.port());
                String url = server.jdbcUrl(service.database())
                        .replace(":" + server.port() + "/", ":" + database.port() + "/");
                nodes.add(new Node(
                        service,
                        new Instance(service, firstPort + i, url, settings),
                        List.of(entrances.get(i), database)));
                if ((i + 1) % INSTANCES == 0) { // all at once can exceed the time limit of each on a busy machine
                    for (Instance instance : instancesOf(List.of(service))) {
                        instance.awaitStart();
                    }
                }
            }
        } catch (IOException | InterruptedException e) {
            close();
            throw e;
        }
    }

    List<Node> nodesOf(List<Service> services) {
        return nodes.stream().filter(node -> services.contains(node.service())).toList();
    }

    List<Instance> instancesOf(List<Service> services) {
        return nodesOf(services).stream().map(Node::instance).toList();
    }

    @Override
    public void close() throws InterruptedException {
        for (Node node : nodes) {
            node.instance().close();
            node.proxies().forEach(TcpProxy::close);
        }
    }
}
