package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.jdbc.SqlScript;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.ManualSettlement;
import io.distlock.txn.spi.TransactionParticipant;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The structured arguments and the rare states of tries, as releases have stored them. {@code b5fc407} wrote no zone IDs, and it and
 * {@code 04a58a2} no type hints.
 */
class ReleasedArgumentsFormatTests {

    private static final BranchId TRIED = branch(1);
    private static final BranchId OVERTAKEN = branch(2);
    private static final BranchId SETTLED_AS_COMMITTED = branch(3);
    private static final BranchId SETTLED_AS_ROLLED_BACK = branch(4);

    private static final Booking BOOKING = new Booking(
            List.of(new Guest("Jürgen 🍵", 42)),
            new BigDecimal("19.90"),
            ZonedDateTime.parse("2027-03-01T00:30+01:00[Europe/Berlin]"),
            OffsetDateTime.parse("2027-02-01T23:30:00.123456789-05:00"),
            Map.of("id", 5L, "tip", new BigDecimal("1.50"), "day", LocalDate.of(2027, 3, 2), "tags", Set.of("late")));

    private final FakeCoordinator coordinator = new FakeCoordinator();
    private final Hotel hotel = new Hotel();
    private DataSource database = emptyDatabase();

    @Test
    void confirmGetsEqualArguments() throws Exception {
        load("arguments-7fd4d8c2", this::writeTry);

        participant().commit(TRIED);

        assertThat(hotel.confirmed).containsExactly(BOOKING);
    }

    @ParameterizedTest
    @CsvSource({"b5fc407, 2027-03-01T00:30+01:00", "04a58a2, 2027-03-01T00:30+01:00[Europe/Berlin]"})
    void confirmGetsAllThatAnEarlierReleaseHasStored(String release, ZonedDateTime arrival) throws Exception {
        load("arguments-" + release, this::writeTry);

        participant().commit(TRIED);

        Map<String, Object> untyped = Map.of("id", 5, "tip", 1.5, "day", "2027-03-02", "tags", List.of("late"));
        assertThat(hotel.confirmed)
                .containsExactly(new Booking(BOOKING.guests(), BOOKING.price(), arrival, BOOKING.paid(), untyped));
    }

    @Test
    void tryThatARollbackHasOvertakenIsCancelledAgain() throws Exception {
        load("rare-states-h2", this::writeRareStates);
        TransactionParticipant participant = participant();
        assertThat(participant.inDoubt(10)).extracting(InDoubtBranch::branch).containsExactly(OVERTAKEN);

        participant.rollback(OVERTAKEN);

        assertThat(hotel.cancelled).containsExactly(BOOKING);
        assertThat(participant.inDoubt(10)).isEmpty();
    }

    @Test
    void settledBranchesKeepTheirOutcomeWithoutACall() throws Exception {
        load("rare-states-h2", this::writeRareStates);
        TransactionParticipant participant = participant();

        participant.commit(SETTLED_AS_COMMITTED);
        participant.rollback(SETTLED_AS_ROLLED_BACK);

        assertThat(participant.status(SETTLED_AS_COMMITTED)).isEqualTo(BranchStatus.COMMITTED);
        assertThat(participant.status(SETTLED_AS_ROLLED_BACK)).isEqualTo(BranchStatus.ROLLED_BACK);
        assertThat(((ManualSettlement) participant).arguments(SETTLED_AS_COMMITTED))
                .containsEntry("booking.guests[0].name", "Jürgen 🍵");
        assertThat(hotel.confirmed).isEmpty();
        assertThat(hotel.cancelled).isEmpty();
    }

    @Test
    void confirmRunsForTheRecordedKeyOfASharedTable() throws Exception {
        load("routed-try-h2", this::writeRoutedTry);
        Tenants tenants = new Tenants();

        routedBean(tenants).participants().get(0).commit(TRIED);

        assertThat(hotel.confirmed).containsExactly(BOOKING);
        assertThat(tenants.confirmedFor).containsExactly("south");
    }

    private void writeRoutedTry() {
        Tenants tenants = new Tenants();
        tenants.current = "south";
        try (Scope scope = coordinator.bind(FakeTransaction.of(TRIED))) {
            routedBean(tenants).proxy(Bookings.class, coordinator).book(BOOKING);
        }
    }

    private TccBean routedBean(Tenants tenants) {
        hotel.duringConfirm = () -> tenants.confirmedFor.add(tenants.current());
        return TccBean.of(
                Hotel.class, () -> hotel, new JdbcLocalTransactions(database), TccOptions.defaults(), tenants);
    }

    private void load(String name, Executable work) {
        StoredRecords released = StoredRecords.released(1, name, () -> write(work));
        database = emptyDatabase();
        SqlRecords.load(database, released);
    }

    private StoredRecords write(Executable work) {
        String script = SqlScript.read(TccBean.class, "/io/distlock/txn/branch-h2.sql");
        SqlRecords.run(database, script);
        try {
            work.execute();
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
        return SqlRecords.of(script, database, "distlock_txn_branch");
    }

    private void writeTry() {
        book(new Hotel(), TRIED);
    }

    private void writeRareStates() throws Exception {
        book(new Hotel(), SETTLED_AS_COMMITTED);
        book(new Hotel(), SETTLED_AS_ROLLED_BACK);
        ManualSettlement operator = (ManualSettlement) participant();
        operator.settle(SETTLED_AS_COMMITTED, Decision.COMMIT, "alice: booked by phone");
        operator.settle(SETTLED_AS_ROLLED_BACK, Decision.ABORT, "alice: cancelled by phone");

        Hotel overtaken = new Hotel();
        overtaken.duringTry = () -> bean(new Hotel()).participants().get(0).rollback(OVERTAKEN);
        overtaken.failsToCancel = true;
        assertThatThrownBy(() -> book(overtaken, OVERTAKEN)).isInstanceOf(TryRefusedException.class);
    }

    private void book(Hotel target, BranchId branch) {
        try (Scope scope = coordinator.bind(FakeTransaction.of(branch))) {
            bean(target).proxy(Bookings.class, coordinator).book(BOOKING);
        }
    }

    private TransactionParticipant participant() {
        return bean(hotel).participants().get(0);
    }

    private TccBean bean(Hotel target) {
        return TccBean.of(target, new JdbcLocalTransactions(database));
    }

    private static DataSource emptyDatabase() {
        return DatabaseUrl.dataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private static BranchId branch(long sequence) {
        return new BranchId(new TransactionId("00000000000000a1", "00000000000000b1", sequence), "1", "hotel.book");
    }

    record Guest(String name, int age) {}

    record Booking(
            List<Guest> guests,
            BigDecimal price,
            ZonedDateTime arrival,
            OffsetDateTime paid,
            Map<String, Object> extras) {}

    /** Both keys lead to one database. */
    private static final class Tenants implements DatabaseRouting {

        final List<String> confirmedFor = new ArrayList<>();
        String current = "north";

        @Override
        public String current() {
            return current;
        }

        @Override
        public List<String> all() {
            return List.of("north", "south");
        }

        @Override
        public <T> T within(String key, Callable<T> work) throws Exception {
            String outer = current;
            current = key;
            try {
                return work.call();
            } finally {
                current = outer;
            }
        }
    }

    interface Bookings {

        void book(Booking booking);
    }

    @TccParticipant(name = "hotel", fence = Fence.INTENT)
    static final class Hotel implements Bookings {

        final List<Booking> confirmed = new ArrayList<>();
        final List<Booking> cancelled = new ArrayList<>();
        Executable duringTry = () -> {};
        Runnable duringConfirm = () -> {};
        boolean failsToCancel;

        @Override
        @Try
        public void book(Booking booking) {
            try {
                duringTry.execute();
            } catch (Throwable e) {
                throw new AssertionError(e);
            }
        }

        @Confirm
        public void confirm(Booking booking) {
            duringConfirm.run();
            confirmed.add(booking);
        }

        @Cancel
        public void cancel(Booking booking) {
            if (failsToCancel) {
                throw new IllegalStateException("The hotel is unavailable");
            }
            cancelled.add(booking);
        }
    }
}
