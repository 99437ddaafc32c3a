package io.distlock.behavior;

import io.distlock.devservers.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;

/** Records one version: the startup, script and shutdown of both applications, and then a training run and a restart. Confined to one thread. */
final class Deployment {

    private final Variant variant;
    private final Path folder;
    private final Servers servers;
    private final Broker broker;
    private final Map<Application, Integer> ports =
            Map.of(Application.ORDER, FreePorts.next(), Application.STOCK, FreePorts.next());
    private final Recording recording = new Recording();

    Deployment(Variant variant, Path folder, Servers servers, Broker broker) {
        this.variant = variant;
        this.folder = folder;
        this.servers = servers;
        this.broker = broker;
    }

    List<String> record() throws IOException, SQLException, XAException {
        try (Service order = start(Application.ORDER, "script");
                Service stock = start(Application.STOCK, "script")) {
            List<Service> both = List.of(order, stock);
            both.forEach(this::recordStartup);
            new Script(order, stock, new Operations(both, servers, recording), new Endpoints(recording)).run();
            order.terminate();
            stock.terminate();
            both.forEach(this::recordShutdown);
        }
        recording.add("shutdown", "prepared transactions", servers.preparedTransactions());
        recording.addAll("broker", "message", broker.takeMessages().stream());
        servers.leavePreparedBranches();
        // These two runs are independent, and overlap to save time.
        try (Service order = start(Application.ORDER, "training", "-Dspring.context.exit=onRefresh");
                Service stock = start(Application.STOCK, "restart", "-Dprobe.exit-on-refresh=true")) {
            recordTraining(order);
            recordRestart(stock);
        }
        return recording.lines();
    }

    private void recordTraining(Service service) {
        service.awaitExit();
        recordConnections("training", service, service.takeEvents());
        recordLog("training", service);
    }

    /** Omits the connections and statements, because recovery polls. */
    private void recordRestart(Service service) {
        service.awaitExit();
        recording.addAll("restart", service.name() + " reads", texts(service.takeEvents(), "callback"));
        recording.add("restart", "prepared transactions", servers.preparedTransactions());
        recordLog("restart", service);
    }

    private void recordStartup(Service service) {
        service.awaitEvent("ready");
        // Afterwards, the main thread races with background work for the first use of each session.
        List<Event> events = service.takeEvents().stream()
                .takeWhile(event -> !event.is("refreshed"))
                .toList();
        recordConnections("startup", service, events);
        recording.addAll("beans", service.name() + " can inject", texts(events, "injectable"));
        recording.addAll("defaults", service.name(), texts(events, "default"));
        recording.addAll(
                "startup",
                service.name() + " statement",
                events.stream()
                        .filter(event -> event.is("statement") && event.thread().equals("main"))
                        .map(event -> Normalizer.statement(event.text()))
                        .distinct());
    }

    /** Pools fill in the background, so only the threads that connect are deterministic, and not how often they do. */
    private void recordConnections(String section, Service service, List<Event> events) {
        recording.addAll(
                section,
                service.name() + " connects before the refresh on",
                events.stream()
                        .filter(event -> event.is("connection"))
                        .map(event -> Normalizer.thread(event.thread()))
                        .distinct());
    }

    private void recordShutdown(Service service) {
        service.awaitExit();
        service.awaitEvent("closed");
        recording.addAll(
                "shutdown",
                service.name() + " thread",
                texts(service.takeEvents(), "thread").map(Normalizer::thread).distinct());
        recording.addAll(
                "shutdown",
                service.name() + " row",
                servers.rows(service.application(), "distlock_txn_(branch|request|message|.*decision)").stream()
                        .map(Normalizer::text));
        recordLog("log", service);
    }

    /** Warnings are rate-limited, so their number depends on the time. The meter {@code distlock.problems} counts the problems. */
    private void recordLog(String section, Service service) {
        List<String> output = service.output();
        recording.addAll(
                section,
                service.name() + " warning",
                output.stream()
                        .filter(line -> line.matches("(WARN|ERROR|Exception in thread).*") && !Noise.isWarning(line))
                        .map(Normalizer::warning)
                        .distinct());
        recording.addAll(
                section,
                service.name() + " problem",
                output.stream().flatMap(Normalizer::problems).distinct());
        recording.addAll(
                section,
                service.name() + " problem logger",
                output.stream()
                        .filter(line -> !Noise.isWarning(line))
                        .flatMap(Normalizer::problemLoggers)
                        .distinct());
    }

    private static Stream<String> texts(List<Event> events, String kind) {
        return events.stream().filter(event -> event.is(kind)).map(Event::text);
    }

    /** The name of the run is also a Spring profile. */
    private Service start(Application application, String run, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                variant.java().toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:MetaspaceSize=256m",
                "-Xms384m",
                "-Xmx384m",
                "--enable-native-access=ALL-UNNAMED",
                "-Djdk.net.hosts.file=hosts",
                "-Dserver.port=" + ports.get(application),
                "-Dspring.kafka.bootstrap-servers=" + broker.address(),
                "-Dspring.profiles.active=" + variant.id() + "," + run));
        command.addAll(List.of(options));
        command.addAll(servers.options(application));
        ports.forEach((target, port) ->
                command.add("-Dspring.cloud.discovery.client.simple.instances.%s[0].uri=http://127.0.0.1:%d"
                        .formatted(target.id(), port)));
        command.addAll(List.of("-jar", application.jarIn(folder).toString()));
        Path logs = folder.resolve(variant.id()).resolve(application.id() + "-" + run);
        return new Service(application, ports.get(application), logs, command);
    }
}
