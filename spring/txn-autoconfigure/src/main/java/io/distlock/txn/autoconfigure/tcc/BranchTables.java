package io.distlock.txn.autoconfigure.tcc;

import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.tcc.BranchTable;
import io.distlock.txn.tcc.JdbcLocalTransactions;
import io.distlock.txn.tcc.LocalTransactions;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.sql.DataSource;

/** All branch tables that this application uses: those of TCC participants, and that of messages. Thread-safe. */
public final class BranchTables {

    private final TccManagers managers;
    private final List<LocalTransactions> added = new CopyOnWriteArrayList<>();

    BranchTables(TccManagers managers) {
        this.managers = managers;
    }

    /** Creates or checks the table in a fixed database, and includes it in the cleanup. */
    public void add(DataSource dataSource) {
        BranchSchema.prepare(dataSource, initialization());
        added.add(new JdbcLocalTransactions(dataSource));
    }

    /** Returns whether tables are created at startup. */
    public SchemaInitialization initialization() {
        return managers.initialization();
    }

    boolean isEmpty() {
        return managers.inUse().isEmpty() && added.isEmpty();
    }

    void forEach(Consumer<BranchTable> action) {
        added.forEach(transactions -> action.accept(new BranchTable(transactions)));
        for (SpringLocalTransactions transactions : managers.inUse()) {
            managers.inEachDatabase(() -> action.accept(new BranchTable(transactions)));
        }
    }
}
