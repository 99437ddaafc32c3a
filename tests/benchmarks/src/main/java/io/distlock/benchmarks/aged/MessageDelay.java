package io.distlock.benchmarks.aged;

import io.distlock.benchmarks.measure.Comparison;
import io.distlock.benchmarks.measure.Subject;
import io.distlock.devservers.PostgresNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The delay from a commit to the broker on an empty store. Fails unless the median of one instance is below 5 ms. */
public final class MessageDelay implements Subject {

    private static final Duration TARGET = Duration.ofMillis(5);
    private static final int WARM_UP_SECONDS = 5;
    private static final int SECONDS = 10;

    @Override
    public void compare(Comparison comparison) throws Exception {
        List<String> table = new ArrayList<>(List.of("| Instances | Keys | Delay |", "|---|---|---|"));
        boolean meetsTarget = true;
        try (PostgresNode server = PostgresNode.start(Map.of("shared_buffers", "128MB"));
                Database database = new Database(server)) {
            database.create("branch");
            database.create("message");
            for (int instances : List.of(1, 4)) {
                for (boolean hasFewKeys : List.of(true, false)) {
                    MessageLoad.Delays delays =
                            new MessageLoad(instances, true, hasFewKeys).measure(database, WARM_UP_SECONDS, SECONDS);
                    table.add("| %d | %s | %s |"
                            .formatted(instances, hasFewKeys ? "Seven" : "One per message", delays.text()));
                    meetsTarget &= delays.isCorrect()
                            && (instances > 1 || delays.median().compareTo(TARGET) < 0);
                }
            }
        }
        table.forEach(System.out::println);
        Files.write(Files.createDirectories(Path.of("target", "benchmarks")).resolve("message-delay.txt"), table);
        if (!meetsTarget) {
            throw new IllegalStateException("Messages were late, missing or out of order");
        }
    }
}
