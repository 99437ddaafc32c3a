package io.distlock.lock.interceptor.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Problems;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AdvisorySupportTests {

    private final AtomicLong nanos = new AtomicLong();
    private final AdvisorySupport support = new AdvisorySupport(Problems.withDefaults(), nanos::get);

    @Test
    void databaseThatRejectsTheFunctionIsTriedAgainAfterAMinute() {
        support.missing("shop", "permission denied");

        nanos.set(Duration.ofSeconds(59).toNanos());
        assertThat(support.isMissing("shop")).isTrue();
        assertThat(support.isMissing("other")).isFalse();

        nanos.set(Duration.ofSeconds(60).toNanos());
        assertThat(support.isMissing("shop")).isFalse();
        assertThat(support.worked("shop")).isTrue();
        assertThat(support.hasWorked("shop")).isTrue();
    }

    @Test
    void onlyASpecificErrorCountsOnceTheFunctionHasWorked() {
        SQLException general = new SQLException("unknown error", "HY000", 1105);
        assertThat(support.meansMissing("shop", general)).isTrue();

        support.worked("shop");

        assertThat(support.meansMissing("shop", general)).isFalse();
        assertThat(support.meansMissing("shop", new SQLException("permission denied", "42501")))
                .isTrue();
    }
}
