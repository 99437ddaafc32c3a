package io.distlock.benchmarks.messages;

import io.distlock.benchmarks.measure.Route;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.WorkerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.util.FileSystemUtils;

/** One Kafka broker in a process of its own, with a near and a far address. Confined to one thread. */
final class Broker implements AutoCloseable {

    static final String TOPIC = "orders";
    static final int PARTITIONS = 6;

    /** As much as replication between zones adds. */
    static final Duration FAR_LATENCY = Duration.ofMillis(5);

    private static final String HOST = "127.0.0.1:";
    private static final List<String> JVM_OPTIONS = List.of(
            "-Xms512m", "-Xmx512m", "-XX:TieredStopAtLevel=4", "-Dorg.slf4j.simpleLogger.defaultLogLevel=error");

    private final int nearPort = FreePorts.next();
    private final int behindFarPort = FreePorts.next();
    private final int unusedPort = FreePorts.next();
    private final Path home = Files.createTempDirectory("distlock-kafka-");
    private final Route far = Route.to(behindFarPort, FAR_LATENCY);
    private final WorkerProcess process;

    Broker() throws IOException, ExecutionException, InterruptedException {
        Path properties = Files.write(home.resolve("kafka.properties"), properties());
        this.process = WorkerProcess.start("kafka", KafkaProcess.class, JVM_OPTIONS, properties.toString());
        try (Admin admin = Admin.create(
                Map.of("bootstrap.servers", near(), "default.api.timeout.ms", (int) TestTimeout.LIMIT.toMillis()))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1)))
                    .all()
                    .get();
        }
    }

    String near() {
        return HOST + nearPort;
    }

    String far() {
        return HOST + far.port();
    }

    /** An address that refuses connections, as in an outage. */
    String unavailable() {
        return HOST + unusedPort;
    }

    @Override
    public void close() throws IOException {
        process.close();
        far.close();
        FileSystemUtils.deleteRecursively(home);
    }

    private List<String> properties() {
        String controller = HOST + FreePorts.next();
        return List.of(
                "process.roles=broker,controller",
                "node.id=1",
                "controller.quorum.voters=1@" + controller,
                "controller.listener.names=CONTROLLER",
                "listeners=PLAINTEXT://%s,FAR://%s,CONTROLLER://%s".formatted(near(), HOST + behindFarPort, controller),
                "advertised.listeners=PLAINTEXT://%s,FAR://%s".formatted(near(), far()),
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,FAR:PLAINTEXT,CONTROLLER:PLAINTEXT",
                "log.dirs=" + home.resolve("data"),
                "log.cleaner.enable=false",
                "broker.session.timeout.ms=60000");
    }
}
