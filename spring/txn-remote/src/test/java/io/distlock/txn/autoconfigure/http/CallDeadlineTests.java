package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CallDeadlineTests {

    @Test
    void coversATimerThatFiresAMillisecondEarly() {
        assertThat(CallDeadline.after(Duration.ofMillis(1)).hasPassed()).isTrue();
    }

    @Test
    void distantDeadlineHasNotPassed() {
        assertThat(CallDeadline.after(TestTimeout.NEVER).hasPassed()).isFalse();
    }
}
