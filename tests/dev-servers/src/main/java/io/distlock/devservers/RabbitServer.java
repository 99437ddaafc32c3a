package io.distlock.devservers;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * An installed RabbitMQ on loopback ports, with its own Erlang port mapper and the user {@code guest}. The system property {@value #PROGRAM}
 * names its start script; the default is that of Debian's package. Thread-safe.
 */
public final class RabbitServer implements AutoCloseable {

    public static final String PROGRAM = "rabbitmq.program";

    private static final String HOST = "127.0.0.1";
    private static final Duration START_LIMIT = Duration.ofMinutes(3);

    private final ServerHome mapperHome = ServerHome.create("epmd");
    private final ServerHome home = ServerHome.create("rabbitmq");
    private final int port = FreePorts.nextRow(3);
    private final ServerProcess mapper;
    private final ServerProcess broker;

    private RabbitServer(String program, String node) {
        this.mapper =
                ServerProcess.start(mapperHome, List.of("epmd", "-address", HOST, "-port", Integer.toString(port + 1)));
        Await.until("epmd listens", START_LIMIT, () -> listens(port + 1));
        Path path = home.path();
        this.broker = ServerProcess.start(
                home,
                List.of(
                        "env",
                        "HOME=" + path,
                        "ERL_EPMD_PORT=" + (port + 1),
                        "RUNNING_UNDER_SYSTEMD=true", // the script then becomes the server, which a kill ends
                        "RABBITMQ_NODENAME=" + node + "@localhost",
                        "RABBITMQ_NODE_IP_ADDRESS=" + HOST,
                        "RABBITMQ_NODE_PORT=" + port,
                        "RABBITMQ_DIST_PORT=" + (port + 2),
                        "RABBITMQ_CONFIG_FILE=" + path.resolve("rabbitmq"),
                        "RABBITMQ_MNESIA_BASE=" + path.resolve("data"),
                        "RABBITMQ_LOG_BASE=" + path.resolve("log"),
                        "RABBITMQ_PID_FILE=" + path.resolve("pid"),
                        "RABBITMQ_ENABLED_PLUGINS_FILE=" + path.resolve("plugins"),
                        "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS=-kernel inet_dist_use_interface {127,0,0,1}"
                                + " +sbwt none +sbwtdcpu none +sbwtdio none",
                        program));
    }

    public static RabbitServer start() {
        return start("distlock");
    }

    public static RabbitServer start(String node) {
        String program = System.getProperty(PROGRAM, "/usr/lib/rabbitmq/bin/rabbitmq-server");
        if (!Files.isExecutable(Path.of(program))) {
            throw new DevServerException("RabbitMQ is required: install rabbitmq-server, or set -D" + PROGRAM);
        }
        RabbitServer server = new RabbitServer(program, node);
        Await.until("RabbitMQ listens", START_LIMIT, () -> !server.broker.isAlive() || listens(server.port));
        if (!server.broker.isAlive()) {
            String log = server.broker.logTail();
            server.close();
            throw new DevServerException("RabbitMQ did not start: " + log);
        }
        return server;
    }

    public String host() {
        return HOST;
    }

    public int port() {
        return port;
    }

    @Override
    public void close() {
        broker.kill();
        mapper.kill();
        home.close();
        mapperHome.close();
    }

    private static boolean listens(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
