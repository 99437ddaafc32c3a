package io.distlock.annotations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.annotations.Stacks.Stack;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.transaction.annotation.Transactional;

/**
 * A result of the body means that its work is stored once. Any other result or exception stores none of it. A sample of the generated table runs,
 * unless {@code -Dtables.all=true} is set.
 */
class StackedAnnotationsIT extends AttemptTable {

    /** Shares no factor with the table's dimensions. */
    private static final int SAMPLE_STEP = 29;

    enum Position {
        INITIATOR,
        CALLED
    }

    enum Body {
        SUCCEEDS,
        FAILS_ONCE_BEFORE,
        FAILS_ONCE_AFTER,
        ALWAYS_FAILS;

        Runnable around(Runnable work) {
            AtomicInteger runs = new AtomicInteger();
            return () -> {
                boolean isFirst = runs.incrementAndGet() == 1;
                failIf(isFirst && this == FAILS_ONCE_BEFORE);
                work.run();
                failIf(this == ALWAYS_FAILS || (isFirst && this == FAILS_ONCE_AFTER));
            };
        }

        private static void failIf(boolean fails) {
            if (fails) {
                throw new IllegalStateException("declined");
            }
        }
    }

    record Case(Mode mode, Position position, Stack stack, Body body, Work work) {

        /** Calls and steps need a distributed transaction. */
        boolean isPossible() {
            return position == Position.CALLED
                    || stack.has(DistributedTransaction.class)
                    || work == Work.WRITE
                    || work == Work.MESSAGE;
        }

        /** Spring's own retry encloses the transaction. Others need @Transactional to begin again after a write. */
        boolean mustSucceed() {
            return body == Body.SUCCEEDS
                    || (body != Body.ALWAYS_FAILS
                            && stack.retries()
                            && position == Position.INITIATOR
                            && (body == Body.FAILS_ONCE_BEFORE
                                    || stack.has(Transactional.class)
                                    || stack.has(org.springframework.resilience.annotation.Retryable.class)));
        }
    }

    @Override
    List<Class<?>> furtherBeans() {
        List<Class<?>> beans =
                new ArrayList<>(List.of(Stacks.class, Deposits.class, Deposits.Accounts.class, Deposits.NoPause.class));
        Stacks.ALL.forEach(stack -> beans.add(stack.type()));
        return beans;
    }

    static Stream<Case> cases() {
        List<Case> all = MODES.stream()
                .flatMap(mode -> Stream.of(Position.values())
                        .flatMap(position -> Stacks.ALL.stream().flatMap(stack -> casesOf(mode, position, stack))))
                .filter(Case::isPossible)
                .toList();
        return IntStream.range(0, all.size())
                .filter(index -> Boolean.getBoolean("tables.all")
                        || index % SAMPLE_STEP == 0
                        || (all.get(index).position() == Position.INITIATOR
                                && all.get(index).work() != Work.MESSAGE
                                && all.get(index).body() == Body.FAILS_ONCE_AFTER))
                .mapToObj(all::get);
    }

    private static Stream<Case> casesOf(Mode mode, Position position, Stack stack) {
        return Stream.of(Body.values())
                .flatMap(body -> Stream.of(Work.values()).map(work -> new Case(mode, position, stack, body, work)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void resultMatchesWhatIsStored(Case row) {
        Service service = service(row.mode());
        String id = UUID.randomUUID().toString();
        Stacks.Orders orders = service.bean(row.stack().type());
        orders.prepare(
                row.body().around(() -> row.work().run(servers, service, id)), () -> service.insert("pending " + id));
        servers.problems().clear();

        String result = resultOf(row.position(), service, () -> orders.place(id));
        if (result.equals("placed")
                && (row.stack().has(Cacheable.class) || row.stack().has(Idempotent.class))) {
            assertThat(resultOf(row.position(), service, () -> orders.place(id)))
                    .as("repeat")
                    .isEqualTo("placed");
        }

        int stored = row.work().stored(servers, service, id);
        if (row.mustSucceed()) {
            assertThat(result).as("%s", row).isEqualTo("placed");
        }
        assertThat(service.rows("pending " + id))
                .as("pending orders after %s in %s", result, row)
                .isEqualTo(result.equals("pending") ? 1 : 0);
        if (result.equals("placed")) {
            assertThat(stored).as("stored in %s", row).isOne();
        } else if (row.stack().has(DistributedTransaction.class)
                || row.stack().has(Idempotent.class)
                || !row.stack().has(Stacks.CaughtInside.class)) {
            // With only a lock, an aspect inside @Transactional commits as it does in plain Spring.
            assertThat(stored).as("stored after %s in %s", result, row).isZero();
        }
    }

    @ParameterizedTest
    @FieldSource("MODES")
    void retryAndFallbackOnACallerAreStored(Mode mode) {
        Service service = service(mode);
        service.bean(Deposits.Accounts.class).conflict(12);
        servers.problems().clear();

        assertThat(service.bean(Deposits.class).deposit("savings", 5)).isEqualTo("pending 5");
        assertThat(service.bean(Deposits.class).deposit("savings", 7)).isEqualTo("deposited 7");

        assertThat(service.rows("pending savings")).isOne();
        assertThat(service.rows("savings")).isOne();
        assertThat(servers.problems()).isEmpty();
    }

    private String resultOf(Position position, Service service, Supplier<String> call) {
        try {
            return position == Position.INITIATOR
                    ? call.get()
                    : servers.ledger()
                            .bean(TransactionCoordinator.class)
                            .execute(TransactionOptions.of("checkout"), () -> servers.ledger()
                                    .call(service, call));
        } catch (Exception e) {
            return e.toString();
        }
    }
}
