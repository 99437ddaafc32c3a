package io.distlock.txn.autoconfigure.manager;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import java.time.Duration;
import java.util.LongSummaryStatistics;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class LockWaitLimitTests {

    @Test
    void consecutiveTransactionsSpreadOverTheUpperHalf() {
        LockWaitLimit limit = new LockWaitLimit(Duration.ofSeconds(4));

        LongSummaryStatistics millis = LongStream.rangeClosed(1, 100)
                .map(number -> limit.of(id(number)).orElseThrow().toMillis())
                .summaryStatistics();

        assertThat(millis.getMin()).isBetween(2000L, 2200L);
        assertThat(millis.getMax()).isBetween(3800L, 4000L);
    }

    @Test
    void unsetPropertyGivesNoLimit() {
        assertThat(new LockWaitLimit(null).of(id(1))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'', no limit", "order, the default of 5 s"})
    void zeroFailsStartup(String services, String unset) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(DistributedTransactionAutoConfiguration.class))
                .withPropertyValues("distlock.txn.lock-wait=0s", "distlock.txn.services=" + services)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll("distlock.txn.lock-wait", "Leave it unset for " + unset));
    }

    private static TransactionId id(long number) {
        return new TransactionId("00000000000000a1", "00000000000000b2", number);
    }
}
