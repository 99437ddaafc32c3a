package io.distlock.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Starts a service in each mode, and runs the {@link AttemptRows} in both. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class AttemptTable {

    static final List<Mode> MODES = List.of(Mode.JOINED, Mode.JTA);

    final Servers servers = new Servers("joined", "jta", "stopped");
    private final Map<Mode, Service> services = new EnumMap<>(Mode.class);

    @BeforeAll
    void start() {
        List<Class<?>> beans = new ArrayList<>(List.of(
                RetriedOrders.class,
                RetriedOrders.Recovering.class,
                RetriedOrders.OuterAdvice.class,
                RetriedOrders.BetweenAttempts.class,
                RetriedOrders.UnorderedRetry.class,
                Faults.class));
        beans.addAll(furtherBeans());
        for (Mode mode : modes()) {
            services.put(
                    mode,
                    servers.start(
                            mode.name().toLowerCase(Locale.ROOT),
                            mode,
                            beans,
                            "distlock.txn.completion-timeout=" + TestTimeout.LIMIT));
        }
    }

    @AfterAll
    void stop() {
        servers.close();
    }

    @AfterEach
    void endFaults() {
        services.values().forEach(service -> service.bean(Faults.class).reset());
    }

    List<Mode> modes() {
        return MODES;
    }

    List<Class<?>> furtherBeans() {
        return List.of();
    }

    Service service(Mode mode) {
        return Objects.requireNonNull(services.get(mode));
    }

    Stream<Arguments> attempts() {
        return modes().stream().flatMap(mode -> AttemptRows.of(mode).stream().map(row -> Arguments.of(mode, row)));
    }

    @Tag("database")
    @ParameterizedTest
    @MethodSource("attempts")
    void attemptsEndAsListed(Mode mode, AttemptRows.Row row) {
        Service service = service(mode);
        servers.problems().clear();
        TestOrder order = new TestOrder(servers, service);

        String result = TestOrder.resultOf(() -> row.call().apply(order));

        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
        assertThat(service.bean(TransactionCoordinator.class).current()).isEmpty();
        assertThat(result).as("%s in %s", row, mode).containsPattern("(?s)" + row.result());
        assertThat(order.stored()).as("%s in %s", row, mode).isEqualTo(row.stored());
        if (List.of(AttemptRows.PLACED, AttemptRows.FALLBACK).contains(row.result())) {
            assertThat(servers.problems()).as("%s in %s", row, mode).isEmpty();
        }
    }
}
