package io.distlock.lock.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.TestTimeout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Blocking calls in the common pool. They run in another process, because the size of that pool is fixed at startup. */
class CommonPoolTests {

    private static List<String> output = List.of();

    @BeforeAll
    static void runCalls(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("output");
        Process process = JavaCommand.of(CommonPoolCalls.class)
                .withOptions("-Djava.util.concurrent.ForkJoinPool.common.parallelism=7")
                .builder()
                .redirectErrorStream(true)
                .redirectOutput(file.toFile())
                .start();
        try {
            process.waitFor(2 * TestTimeout.LIMIT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            process.destroyForcibly().waitFor();
        }
        output = Files.readAllLines(file, UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"acquire", "release", "close", "several keys", "semaphore", "version", "ThreadLock"})
    void waitRunsNoOtherTask(String call) {
        assertThat(output).contains(call + ": 0 other tasks");
    }

    @Test
    void moreWaitersThanThePoolHasSpareThreadsAllGetTheLock() {
        assertThat(output).contains("crowd: 400 succeeded", "crowd: spare threads left");
    }

    @Test
    void holderThatNeedsThePoolIsNotStarvedByWaiters() {
        assertThat(output).contains("asynchronous holder: 20 succeeded");
    }
}
