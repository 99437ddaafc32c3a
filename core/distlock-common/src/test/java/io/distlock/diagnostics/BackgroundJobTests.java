package io.distlock.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.SubstituteLogger;

class BackgroundJobTests {

    private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    private final BackgroundJob job = BackgroundJob.frequent(
            new EventRecordingLogger(new SubstituteLogger("test", events, false), events), "Cleanup fails");

    @Test
    void occasionalFailuresAreNotReported() {
        fail("a", "b");
        job.succeeded();
        fail("c", "d");

        assertThat(job.warning()).isEmpty();
        assertThat(warnings()).isEmpty();
    }

    @Test
    void repeatedFailuresWarnOnceAndKeepTheLatestCauseUntilASuccess() {
        fail("a", "b", "c", "d");

        assertThat(warnings()).containsExactly("Cleanup fails: c");
        assertThat(job.warning()).contains("Cleanup fails: d");

        job.succeeded();

        assertThat(job.warning()).isEmpty();
    }

    private void fail(String... causes) {
        List.of(causes).forEach(job::failed);
    }

    private List<String> warnings() {
        return events.stream()
                .filter(event -> event.getLevel() == Level.WARN)
                .map(SubstituteLoggingEvent::getMessage)
                .toList();
    }
}
