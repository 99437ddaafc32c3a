package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class CoordinatorTimeoutTests {

    private static final TransactionOptions ORDER = TransactionOptions.of("order");

    @Test
    void configuredTimeoutAppliesUnlessTheOptionsHaveTheirOwn() {
        JoinedApplication.runner()
                .withBean(DataSource.class, JoinedApplication::database)
                .withPropertyValues("distlock.txn.timeout=100s")
                .run(context -> {
                    TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);

                    assertThat(timeoutsOf(coordinator, ORDER)).containsOnly(Duration.ofSeconds(100));
                    assertThat(timeoutsOf(coordinator, ORDER.withTimeout(Duration.ofSeconds(30))))
                            .containsOnly(Duration.ofSeconds(30));
                });
    }

    private static List<Duration> timeoutsOf(TransactionCoordinator coordinator, TransactionOptions options)
            throws Exception {
        Transaction begun = coordinator.begin(options);
        var unused = begun.commit();
        return List.of(
                begun.options().timeout(),
                coordinator.call(options, () -> currentTimeout(coordinator)),
                coordinator.execute(options, () -> currentTimeout(coordinator)));
    }

    private static Duration currentTimeout(TransactionCoordinator coordinator) {
        return coordinator.current().orElseThrow().options().timeout();
    }
}
