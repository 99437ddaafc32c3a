package io.distlock.benchmarks.services.driver;

import io.distlock.benchmarks.services.protocol.LoadCommand;
import io.distlock.benchmarks.services.protocol.Slice;
import io.distlock.devservers.PostgresNode;
import java.io.BufferedWriter;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.TimeUnit;

/** The JVM and the databases of one contender. Confined to one thread. */
final class Contender {

    private static final String DISTLOCK = "io.distlock.benchmarks.services.distlock.DistlockContender";
    private static final String SEATA = "io.distlock.benchmarks.services.seata.SeataContender";
    private static final String MANUAL = "io.distlock.benchmarks.services.manual.ManualContender";
    private static final int SERVICES = 3;
    private static final int SEATA_PORT = 28_091;
    private static final Duration ORDERS_LIMIT = Duration.ofMinutes(1);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

    private final String name;
    private final Books books;
    private final Process process;
    private long placed;

    /** Starts the JVM without waiting for its services. */
    Contender(String name, int firstPort, PostgresNode server, String schema, Network network, List<String> jvmOptions)
            throws IOException, SQLException {
        this.name = name;
        this.books = Books.create(server, name, schema);
        boolean seata = name.startsWith("seata");
        String classPath = Files.readString(Path.of(seata ? "seata.class-path" : "distlock.class-path"));
        List<String> command = new ArrayList<>(List.of("java"));
        command.addAll(new Scanner(Settings.text("CONTENDER_OPTS", "")).tokens().toList());
        command.addAll(jvmOptions);
        command.addAll(
                List.of("-cp", classPath.strip(), seata ? SEATA : name.startsWith("manual") ? MANUAL : DISTLOCK));
        String databases = server.jdbcUrl(name + "_")
                .replace(":" + server.port() + "/", ":" + network.routeTo(server.port()) + "/");
        command.addAll(
                List.of(name, Integer.toString(firstPort), databases, Integer.toString(network.routeTo(SEATA_PORT))));
        for (int service = 0; service < SERVICES; service++) {
            command.add(Integer.toString(network.routeTo(firstPort + service)));
        }
        this.process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.appendTo(new File(name + ".log")))
                .start();
    }

    String name() {
        return name;
    }

    void awaitStart() throws Exception {
        placeOrders(0, false);
    }

    /** Runs the load, and then waits for its background work without timing it. */
    Slice run(LoadCommand command) throws Exception {
        BufferedWriter commands = process.outputWriter(StandardCharsets.UTF_8);
        commands.write(command.toLine());
        commands.newLine();
        commands.flush();
        String answer = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (answer == null) {
            throw new IllegalStateException("%s has ended; see %s.log".formatted(name, name));
        }
        Slice slice = Slice.parse(answer);
        placed += slice.placed();
        books.settle();
        return slice;
    }

    /** Places orders on one thread, and fails unless all commit or, if they are rejected, none does. */
    Slice placeOrders(int count, boolean rejected) throws Exception {
        Slice slice = run(new LoadCommand(1, false, rejected, ORDERS_LIMIT, count));
        if (slice.placed() != (rejected ? 0 : count)) {
            throw new IllegalStateException(
                    "%s committed %d of %d orders; see %s.log".formatted(name, slice.placed(), count, name));
        }
        return slice;
    }

    void audit() throws SQLException, InterruptedException {
        books.audit(placed);
    }

    /** Lets the JVM exit normally at first, so that a profiler can write its recording. */
    void stop() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(STOP_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
    }
}
