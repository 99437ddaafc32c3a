package io.distlock.txn.tcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract where a data source chooses the database by the tenant of its thread, and others call without one. */
class RoutedParticipantTests extends LedgerContract {

    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "default");
    private static final Map<String, BranchDatabase> DATABASES = new LinkedHashMap<>();

    @BeforeAll
    static void create() throws Exception {
        for (String tenant : List.of("default", "north", "south")) {
            DATABASES.put(tenant, BranchDatabase.h2());
        }
    }

    @BeforeEach
    @AfterEach
    void forgetTenant() {
        TENANT.remove();
    }

    @Override
    TccBean newInstance() {
        return ledger(true);
    }

    @Override
    protected void work(BranchId branch) throws Exception {
        TENANT.set("south");
        try {
            super.work(branch);
        } finally {
            TENANT.remove();
        }
    }

    @Override
    Collection<String> stepsOf(String entry) throws Exception {
        List<String> steps = new ArrayList<>();
        for (BranchDatabase database : DATABASES.values()) {
            steps.addAll(database.stepsOf(entry));
        }
        return steps;
    }

    /** The fingerprint in a stored branch number is a hash of this text. */
    @Test
    void storeIdentityIsTheSameInEveryRelease() {
        assertThat(ledger(true).participants().get(0).storeIdentity()).contains("routed:default,north,south");
    }

    @Test
    void instanceThatLacksATenantHasAnotherStoreIdentity() {
        TransactionParticipant participant = ledger(true).participants().get(0);
        Optional<String> withAllTenants = participant.storeIdentity();

        BranchDatabase south = DATABASES.remove("south");
        try {
            assertThat(participant.storeIdentity()).isPresent().isNotEqualTo(withAllTenants);
        } finally {
            DATABASES.put("south", south);
        }
        assertThat(participant.storeIdentity()).isEqualTo(withAllTenants);
    }

    @Test
    void branchEndsInTheDatabaseOfItsTry() throws Exception {
        FakeTransaction transaction = new FakeTransaction();
        TccBean bean = ledger(true);
        BranchId branch = post(bean, transaction, "north", "cancelled");

        bean.participants().get(0).rollback(branch);

        assertThat(DATABASES.get("north").stepsOf("cancelled")).containsExactly("try", "cancel");
        assertThat(DATABASES.get("default").stateOf(branch)).isEmpty();
        assertThat(DATABASES.get("south").stateOf(branch)).isEmpty();
    }

    @Test
    void recoveryFindsBranchesOfAllDatabases() throws Exception {
        FakeTransaction transaction = new FakeTransaction();
        BranchId north = post(ledger(true), transaction, "north", "a");
        BranchId south = post(ledger(true), transaction, "south", "b");
        TransactionParticipant other = ledger(true).participants().get(0);

        assertThat(other.inDoubt(1000)).extracting(InDoubtBranch::branch).contains(north, south);
        assertThat(other.status(south)).isEqualTo(BranchStatus.PREPARED);
        other.commit(south);
        assertThat(DATABASES.get("south").stepsOf("b")).containsExactly("try", "confirm");
    }

    /** A rollback that overtook the try has fenced the first database and then failed. */
    @Test
    void fenceInAnotherDatabaseDoesNotHideTheTry() throws Exception {
        BranchId branch = post(ledger(true), new FakeTransaction(), "south", "overtaken");
        DATABASES.get("default").put(branch, BranchState.REFUSED, "");
        TransactionParticipant other = ledger(true).participants().get(0);

        assertThat(other.status(branch)).isEqualTo(BranchStatus.PREPARED);
        other.rollback(branch);

        assertThat(DATABASES.get("south").stepsOf("overtaken")).containsExactly("try", "cancel");
    }

    @Test
    void rollbackWithoutATryEndsOnlyWhenEveryDatabaseIsFenced() throws Exception {
        TransactionParticipant participant = ledger(true).participants().get(0);
        BranchId branch = new FakeTransaction().enlist(participant.name());
        DATABASES.get("default").put(branch, BranchState.REFUSED, "");

        assertThat(participant.status(branch)).isEqualTo(BranchStatus.UNKNOWN);
        participant.rollback(branch);

        assertThat(DATABASES.get("south").stateOf(branch)).contains(BranchState.REFUSED);
        assertThat(participant.status(branch)).isEqualTo(BranchStatus.ROLLED_BACK);
    }

    /** Nobody has said that there are several databases. */
    @Test
    void branchThatIsMissingAlthoughItsTrySucceededIsNotDone() throws Exception {
        TccBean bean = ledger(false);
        BranchId branch = post(bean, new FakeTransaction(), "north", "lost");

        assertThatThrownBy(() -> bean.participants().get(0).rollback(branch))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("not known to this database: it is the wrong one");

        assertThat(DATABASES.get("default").stateOf(branch)).isEmpty();
    }

    @Test
    void tryInAnUnlistedDatabaseIsRejectedBeforeItRuns() throws Exception {
        TccBean bean = ledger(TccOptions.defaults(), () -> List.of("north"));

        assertThatThrownBy(() -> post(bean, new FakeTransaction(), "south", "unlisted"))
                .hasMessageContainingAll(TccProblem.UNLISTED_DATABASE.tag(), "'south'");

        assertThat(DATABASES.get("south").stepsOf("unlisted")).isEmpty();
    }

    @Test
    void databaseThatRecoveryNoLongerSeesIsRejected() throws Exception {
        List<String> keys = new ArrayList<>(List.of("north", "south"));
        TccBean bean = ledger(TccOptions.defaults(), () -> keys);
        post(bean, new FakeTransaction(), "south", "before");
        keys.remove("south");
        var unused = bean.participants().get(0).inDoubt(1);

        assertThatThrownBy(() -> post(bean, new FakeTransaction(), "south", "after"))
                .hasMessageContaining(TccProblem.UNLISTED_DATABASE.tag());
    }

    @Test
    void anotherInstanceSelectsTheTenantOfTheTryInASharedTable() throws Exception {
        SharedTable table = new SharedTable();
        BranchId branch = post(table.instance(DATABASES::keySet), new FakeTransaction(), "south", "shared");
        TransactionParticipant other =
                table.instance(DATABASES::keySet).participants().get(0);

        assertThat(other.inDoubt(10)).hasSize(1);
        other.rollback(branch);

        assertThat(table.steps).containsExactly("try south", "cancel south");
    }

    @Test
    void instanceThatLacksTheTenantOfASharedTableLeavesItsBranch() throws Exception {
        SharedTable table = new SharedTable();
        BranchId branch = post(table.instance(DATABASES::keySet), new FakeTransaction(), "south", "shared");
        TransactionParticipant other =
                table.instance(() -> List.of("north")).participants().get(0);

        assertThatThrownBy(() -> other.rollback(branch)).hasMessageContaining("'south'");

        assertThat(table.steps).containsExactly("try south");
    }

    @Test
    void tryThatArrivesDuringItsRollbackIsCancelledForItsOwnTenant() throws Exception {
        SharedTable table = new SharedTable();
        BranchId branch = new FakeTransaction().enlist(LedgerInDatabase.PARTICIPANT);
        AtomicInteger listings = new AtomicInteger();
        TransactionParticipant other = table.instance(() -> {
                    if (listings.incrementAndGet() == 2) { // after the search for the try
                        post(table.instance(DATABASES::keySet), FakeTransaction.of(branch), "south", "late");
                    }
                    return DATABASES.keySet();
                })
                .participants()
                .get(0);

        assertThatThrownBy(() -> other.rollback(branch)).isInstanceOf(CompensationDeferredException.class);
        other.rollback(branch);

        assertThat(table.steps).containsExactly("try south", "cancel south");
    }

    @Test
    void rowWithoutAKeyEndsInTheDatabaseThatHasIt() throws Exception {
        BranchId branch = new FakeTransaction().enlist(LedgerInDatabase.PARTICIPANT);
        DATABASES.get("south").put(branch, BranchState.TRIED, "{\"version\":1,\"arguments\":[\"former\"]}");

        ledger(true).participants().get(0).rollback(branch);

        assertThat(DATABASES.get("south").stepsOf("former")).containsExactly("cancel");
    }

    /** As with a tenant column or row-level security. */
    private static final class SharedTable {

        final List<String> steps = new ArrayList<>();
        private final JdbcLocalTransactions transactions;

        SharedTable() throws Exception {
            this.transactions = new JdbcLocalTransactions(BranchDatabase.h2().dataSource());
        }

        TccBean instance(Supplier<Collection<String>> keys) {
            LedgerInDatabase target = new LedgerInDatabase(transactions, step -> steps.add(step + " " + TENANT.get()));
            return TccBean.of(
                    LedgerInDatabase.class, () -> target, transactions, TccOptions.defaults(), new ByTenant(keys));
        }
    }

    private static BranchId post(TccBean bean, FakeTransaction transaction, String tenant, String entry) {
        FakeCoordinator coordinator = new FakeCoordinator();
        TENANT.set(tenant);
        try (Scope scope = coordinator.bind(transaction)) {
            bean.proxy(Ledger.class, coordinator).post(entry);
        } finally {
            TENANT.remove();
        }
        return transaction.enlisted.get(transaction.enlisted.size() - 1);
    }

    private static TccBean ledger(boolean isRouted) {
        if (isRouted) {
            return ledger(TccOptions.defaults(), DATABASES::keySet);
        }
        JdbcLocalTransactions transactions = new JdbcLocalTransactions(dataSourceOfTheThread());
        return TccBean.of(new LedgerInDatabase(transactions, StepHook.NOTHING), transactions);
    }

    private static TccBean ledger(TccOptions options, Supplier<Collection<String>> keys) {
        JdbcLocalTransactions transactions = new JdbcLocalTransactions(dataSourceOfTheThread());
        LedgerInDatabase target = new LedgerInDatabase(transactions, StepHook.NOTHING);
        return TccBean.of(LedgerInDatabase.class, () -> target, transactions, options, new ByTenant(keys));
    }

    private static DataSource dataSourceOfTheThread() {
        return (DataSource) Proxy.newProxyInstance(
                DataSource.class.getClassLoader(), new Class<?>[] {DataSource.class}, (proxy, method, arguments) -> {
                    try {
                        return method.invoke(DATABASES.get(TENANT.get()).dataSource(), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private record ByTenant(Supplier<Collection<String>> keys) implements DatabaseRouting {

        @Override
        public String current() {
            return TENANT.get();
        }

        @Override
        public Collection<String> all() {
            return keys.get();
        }

        @Override
        public <T> T within(String key, Callable<T> work) throws Exception {
            String before = TENANT.get();
            TENANT.set(key);
            try {
                return work.call();
            } finally {
                TENANT.set(before);
            }
        }
    }
}
