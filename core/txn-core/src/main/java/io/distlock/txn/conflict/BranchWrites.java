package io.distlock.txn.conflict;

import io.distlock.txn.sql.SqlEffect;
import io.distlock.txn.sql.SqlNames;
import io.distlock.txn.sql.StatementText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What the statements of one branch have written, according to their SQL. Confined to the thread of the transaction, apart from {@link
 * #changes}.
 */
public final class BranchWrites {

    private static final int NAMES_MAX = 400;

    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final Map<Object, Boolean> atSavepoints = new WeakHashMap<>();

    private final RowChanges rowChanges = new RowChanges();
    private volatile boolean hasStatements;
    private volatile boolean isUndetermined;
    private boolean wasAttempted;
    private boolean remains;

    /** A loop adds the names of its statement once. */
    private @Nullable StatementText previous;

    /**
     * Records a statement other than a plain read, before it runs. The tables of a locking read count too.
     *
     * @return false for queries and settings
     */
    public boolean add(StatementText text) {
        hasStatements = true;
        SqlNames statement = text.names().orElse(null);
        if (statement == null || names.size() > NAMES_MAX) {
            isUndetermined = true;
            wasAttempted = true;
            return true;
        }
        boolean hasTargets = !statement.targets().isEmpty();
        if (!text.equals(previous)) {
            previous = text;
            names.addAll(hasTargets || !text.mayLock() ? statement.changes() : statement.tables());
            names.addAll(statement.routines());
        }
        wasAttempted |= hasTargets;
        return hasTargets;
    }

    /** Records that the application can write without SQL, or that the server reports a write that no statement explains. */
    public void addUndetermined() {
        isUndetermined = true;
        remains = true;
    }

    /** A statement that may change data has succeeded. */
    public void succeeded() {
        remains = true;
    }

    public void savepointSet(Object savepoint) {
        atSavepoints.put(savepoint, remains);
        rowChanges.savepointSet(savepoint);
    }

    public void rolledBackTo(Object savepoint) {
        remains = atSavepoints.getOrDefault(savepoint, remains);
        rowChanges.rolledBackTo(savepoint);
    }

    /** The branch is empty again. */
    public void clear() {
        names.clear();
        previous = null;
        rowChanges.clear();
        hasStatements = false;
        isUndetermined = false;
        remains = false;
    }

    public RowChanges rowChanges() {
        return rowChanges;
    }

    /** Whether a write was sent, even if it failed or was rolled back. */
    public boolean wasAttempted() {
        return wasAttempted;
    }

    /** Whether a write has succeeded and was not rolled back. */
    public boolean remains() {
        return remains;
    }

    /** Whether a matching table was written, or the tables are unknown. The test gets unqualified names in lower case. */
    public boolean mayInclude(Predicate<String> tables, boolean includesInserts) {
        return changes()
                .map(all -> all.stream()
                        .filter(change -> includesInserts || !change.endsWith(SqlNames.INSERT))
                        .anyMatch(change -> tables.test(SqlNames.keyOf(change))))
                .orElse(true);
    }

    /** Returns the routines whose names do not rule out a write. */
    List<String> unknownRoutines() {
        return names.stream().filter(BranchWrites::isUnknownRoutine).toList();
    }

    static boolean isUnknownRoutine(String name) {
        return name.endsWith(SqlNames.ROUTINE) && !SqlEffect.changesNoTable(name);
    }

    /** Returns the tables with their operations, and the routines, as {@link SqlNames} lists them; empty if they are unknown. */
    public Optional<Set<String>> changes() {
        return isUndetermined || !hasStatements ? Optional.empty() : Optional.of(Set.copyOf(names));
    }
}
