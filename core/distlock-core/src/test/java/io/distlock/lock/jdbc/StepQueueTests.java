package io.distlock.lock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StepQueueTests {

    private final StepQueue queue = new StepQueue();

    @ParameterizedTest
    @ValueSource(strings = {"contended", "contended,other"})
    void stepThatKeepsBeingRejectedDelaysNoRetryOnAnotherRow(String ids) {
        Step<?> contended = addRejected(ids.split(",", -1));
        Step<?> renewal = addRejected("own");

        assertThat(runAndReject(4)).containsExactly(contended, renewal, contended, renewal);
    }

    @Test
    void retriesOnOneRowKeepTheirOrder() {
        Step<?> first = addRejected("row");
        Step<?> second = addRejected("row");
        first.postpone(Duration.ofHours(1));

        assertThat(queue.next(System.nanoTime())).isEmpty();
        first.fail("timeout", new IllegalStateException());
        assertThat(queue.next(System.nanoTime())).containsExactly(second);
    }

    private Step<?> addRejected(String... ids) {
        RowStep<Boolean> step = new RowStep<>("step", List.of(ids), rows -> true);
        step.limitBatch(1);
        step.postpone(Duration.ZERO);
        queue.add(step);
        return step;
    }

    private List<Step<?>> runAndReject(int batches) {
        List<Step<?>> attempts = new ArrayList<>();
        for (int i = 0; i < batches; i++) {
            List<Step<?>> batch = queue.next(System.nanoTime());
            batch.forEach(step -> step.postpone(Duration.ZERO));
            attempts.addAll(batch);
        }
        return attempts;
    }
}
