package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.LoggedProblems;
import java.lang.reflect.Field;
import java.math.BigInteger;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What another instance cancels with, after a try has changed its argument. */
class GeneratedArgumentsTests {

    @RegisterExtension
    final LoggedProblems logged = new LoggedProblems();

    private final FakeTransaction transaction = new FakeTransaction();
    private final List<Order> cancelled = new ArrayList<>();
    private final Order order = new Order();
    private BranchDatabase database;

    @BeforeEach
    void createDatabase() throws Exception {
        database = BranchDatabase.h2();
    }

    @ParameterizedTest
    @EnumSource
    void valuesThatWereNullOrZeroArrive(Fence fence) throws Exception {
        attempt(fence, given -> {
            given.id = 7L;
            given.number = 3;
            given.keys.put("id", BigInteger.TEN);
            given.gift = new Line("card");
        });

        Order restored = cancel(fence);
        assertThat(restored.id).isEqualTo(7);
        assertThat(restored.number).isEqualTo(3);
        assertThat(restored.keys).isEqualTo(Map.of("id", BigInteger.TEN));
        assertThat(restored.gift).hasToString("card 0");
        assertThat(logged.of(TccProblem.TRY_CHANGES_ARGUMENT)).isEmpty();
    }

    @Test
    void zeroThatReplacesNullArrives() throws Exception {
        attempt(Fence.LOCAL_TX, given -> given.id = 0L);

        assertThat(cancel(Fence.LOCAL_TX).id).isZero();
    }

    @Test
    void valueOfAFinalFieldThatJsonCannotRestoreIsRejected() throws Exception {
        Field serial = Order.class.getField("serial");
        serial.setAccessible(true);

        assertThatThrownBy(() -> attempt(
                        Fence.LOCAL_TX, given -> assertThatNoException().isThrownBy(() -> serial.set(given, 9L))))
                .hasMessageContainingAll("serial", TccProblem.ARGUMENT_CHANGED.tag());
    }

    @Test
    void timeThatJsonShortensOnlyWarns() throws Exception {
        attempt(Fence.LOCAL_TX, given -> {
            given.id = 7L;
            given.created = Timestamp.from(Instant.ofEpochSecond(1, 123_456_789));
        });

        Order restored = cancel(Fence.LOCAL_TX);
        assertThat(restored.id).isEqualTo(7);
        assertThat(restored.created).isEqualTo(new Timestamp(1123));
        assertThat(logged.of(TccProblem.TRY_CHANGES_ARGUMENT)).hasSize(1);
    }

    @Test
    void hiddenZeroIsRejected() {
        assertThatThrownBy(() -> attempt(Fence.LOCAL_TX, given -> given.hidden = 0L))
                .hasMessageContainingAll("hidden", TccProblem.ARGUMENT_CHANGED.tag());
    }

    @Test
    void otherValuesStayAsTheyWere() throws Exception {
        order.number = 5;
        order.keys.put("amount", 2);

        attempt(Fence.LOCAL_TX, given -> {
            given.id = 7L;
            given.number = 0;
            given.keys.put("amount", 1L);
        });

        Order restored = cancel(Fence.LOCAL_TX);
        assertThat(restored.number).isEqualTo(5);
        assertThat(restored.keys).isEqualTo(Map.of("amount", 2));
        assertThat(logged.of(TccProblem.TRY_CHANGES_ARGUMENT)).hasSize(1);
    }

    @Test
    void elementsOfASortedAndConsumedListKeepTheirOwnIds() throws Exception {
        order.lines.addAll(List.of(new Line("tea"), new Line("apple"), new Line("milk")));

        attempt(Fence.LOCAL_TX, given -> {
            given.lines.sort(Comparator.comparing(line -> line.sku));
            for (int id = 1; !given.lines.isEmpty(); id++) {
                given.lines.remove(0).id = id;
            }
        });

        assertThat(cancel(Fence.LOCAL_TX).lines).hasToString("[tea 3, apple 1, milk 2]");
    }

    @Test
    void elementsOfASetKeepTheirOwnIds() throws Exception {
        IntStream.rangeClosed(1, 20).forEach(sku -> order.extras.add(new Line(String.valueOf(sku))));

        attempt(Fence.LOCAL_TX, given -> given.extras.forEach(line -> line.id = Long.parseLong(line.sku)));

        assertThat(cancel(Fence.LOCAL_TX).extras).hasSize(20).allMatch(line -> line.id == Long.parseLong(line.sku));
    }

    @Test
    void cycleThatTheTryCreatesDoesNotHideItsId() throws Exception {
        order.lines.add(new Line("tea"));

        attempt(Fence.LOCAL_TX, given -> {
            given.id = 7L;
            given.lines.get(0).order = given;
        });

        assertThat(cancel(Fence.LOCAL_TX).id).isEqualTo(7);
        assertThat(logged.of(TccProblem.TRY_CHANGES_ARGUMENT)).hasSize(1);
    }

    @Test
    void retryReplacesTheIdOfAFailedAttempt() throws Exception {
        TccBean bean = bean(Fence.LOCAL_TX);
        try (TryAttempts attempts = new TryAttempts(transaction)) {
            assertThatThrownBy(() -> run(attempts, bean, given -> {
                        given.id = 7L;
                        throw new IllegalStateException("deadlock");
                    }))
                    .hasMessage("deadlock");
            run(attempts, bean, given -> given.id = 8L);
        }

        assertThat(cancel(Fence.LOCAL_TX).id).isEqualTo(8);
    }

    @Test
    void cancelOfAFailedTryWithIntentGetsItsId() throws Exception {
        assertThatThrownBy(() -> attempt(Fence.INTENT, given -> {
                    given.id = 7L;
                    throw new IllegalStateException("timeout");
                }))
                .hasMessage("timeout");

        assertThat(cancel(Fence.INTENT).id).isEqualTo(7);
    }

    @Test
    void valueThatJsonLosesRollsTheTryBack() throws Exception {
        assertThatThrownBy(() -> attempt(Fence.LOCAL_TX, given -> given.hidden = 7L))
                .hasMessageContainingAll(TccProblem.ARGUMENT_CHANGED.tag(), "1.hidden");

        assertThat(database.stateOf(branch())).isEmpty();
    }

    @Test
    void valueThatJsonLosesOnlyWarnsWithIntent() throws Exception {
        attempt(Fence.INTENT, given -> given.hidden = 7L);

        assertThat(database.stateOf(branch())).contains(BranchState.TRIED);
        assertThat(logged.of(TccProblem.TRY_CHANGES_ARGUMENT)).hasSize(1);
    }

    private void attempt(Fence fence, Consumer<Order> work) throws Exception {
        try (TryAttempts attempts = new TryAttempts(transaction)) {
            run(attempts, bean(fence), work);
        }
    }

    private void run(TryAttempts attempts, TccBean bean, Consumer<Order> work) throws Exception {
        var unused = attempts.run(bean, Orders.class.getMethod("place", Order.class), new Object[] {order}, any -> {
            work.accept(order);
            return null;
        });
    }

    private Order cancel(Fence fence) throws Exception {
        bean(fence).participants().get(0).rollback(branch());
        assertThat(cancelled).hasSize(1);
        return cancelled.get(0);
    }

    private BranchId branch() {
        return transaction.enlisted.get(0);
    }

    private TccBean bean(Fence fence) {
        return TccBean.of(
                fence == Fence.INTENT ? new WithIntent() : new WithLocalTransaction(),
                new JdbcLocalTransactions(database.dataSource()));
    }

    public static final class Order {

        public final @Nullable Long serial = null;
        public @Nullable Timestamp created;
        public @Nullable Long id;
        public int number;
        public @Nullable Line gift;
        public List<Line> lines = new ArrayList<>();
        public Set<Line> extras = new HashSet<>();
        public Map<String, Object> keys = new HashMap<>();

        @JsonIgnore
        public @Nullable Long hidden;
    }

    public static final class Line {

        public long id;
        public String sku = "";
        public @Nullable Order order;

        public Line() {}

        Line(String sku) {
            this.sku = sku;
        }

        @Override
        public String toString() {
            return sku + " " + id;
        }
    }

    abstract class Orders {

        @Try
        public void place(Order given) {}

        @Confirm
        public void confirm(Order restored) {}

        @Cancel
        public void cancel(Order restored) {
            cancelled.add(restored);
        }
    }

    @TccParticipant("orders")
    final class WithLocalTransaction extends Orders {}

    @TccParticipant(name = "orders", fence = Fence.INTENT)
    final class WithIntent extends Orders {}
}
