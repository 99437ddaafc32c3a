package io.distlock.txn.conflict;

import io.distlock.txn.conflict.TableCatalog.Kind;
import io.distlock.txn.sql.SqlNames;
import io.distlock.txn.sql.StatementText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Decides whether a statement can depend on what another branch has written to the same database. Confined to one thread at a time,
 * apart from {@link #withReads}. */
public final class TableConflicts {

    private static final int READS_MAX = 30;
    private static final String ANY_TABLE = "*";

    /** Each row belongs to one lock or request, so work under different ones is independent. */
    private static final List<Set<String>> OWN_TABLES =
            List.of(Set.of("distlock_fence"), Set.of("distlock_txn_request"));

    private final TableCatalog catalog;
    private final Set<String> reads = ConcurrentHashMap.newKeySet();

    public TableConflicts(Supplier<List<String>> initialGrants, TableCatalog.SeparateSession separateSession) {
        this.catalog = new TableCatalog(initialGrants, separateSession);
    }

    /** Reports the conflicts of a statement that is about to run on the connection. */
    public void check(
            DatabaseWrites writes, DatabaseWrites.Database database, Connection connection, StatementText text) {
        if (writes.isCheckedCall() && !reads.contains(ANY_TABLE)) {
            reads.addAll(text.names()
                    .filter(any -> reads.size() < READS_MAX)
                    .map(TableConflicts::readBy)
                    .orElse(Set.of(ANY_TABLE)));
            writes.trackReads(database, () -> withReads(Set.of()));
        }
        writes.checkUse(
                database, write -> find(connection, text, write.withoutReads().names())
                        .filter(reason -> !write.isReadOnly())
                        .or(() -> findDelayed(connection, text, write.reads())));
    }

    /** Warns of the conflicts of a statement that is often correct. */
    public void warn(
            DatabaseWrites writes, DatabaseWrites.Database database, Connection connection, StatementText text) {
        writes.warnOfUse(
                database,
                write -> write.isReadOnly()
                        ? Optional.empty()
                        : find(connection, text, write.withoutReads().names()));
    }

    /** Adds what this call has read to its changes, unless such a change conflicts with every use. */
    public Set<String> withReads(Set<String> written) {
        Set<String> names = new TreeSet<>(written);
        reads.stream()
                .filter(name -> Stream.of("", "/update", "/delete").noneMatch(end -> written.contains(name + end)))
                .forEach(name -> names.add(DatabaseWrites.Write.READ + name));
        return names;
    }

    /** Whether a branch has called a function that can write. True if the catalog cannot tell. */
    public boolean hasWritingRoutine(Connection connection, BranchWrites writes) {
        List<String> routines = writes.unknownRoutines();
        try {
            catalog.load(connection, routines);
            return routines.stream().anyMatch(name -> catalog.is(name + "/update", Kind.ROUTINE));
        } catch (SQLException unknown) {
            return true;
        }
    }

    /**
     * Returns a sentence that names the shared table, or says why that cannot be determined. Empty if there is no conflict.
     *
     * @param connection on which the statement is about to run
     * @param written see {@link BranchWrites#changes}
     */
    Optional<String> find(Connection connection, StatementText text, Optional<Set<String>> written) {
        SqlNames statement = text.names().orElse(null);
        if (statement == null) {
            return undetermined("this statement is a procedure call, DDL or other SQL that is not analyzed");
        }
        Set<String> used = union(readBy(statement), statement.changes());
        if (used.isEmpty() || OWN_TABLES.contains(statement.tables())) {
            return Optional.empty();
        }
        if (written.isEmpty()) {
            return undetermined(
                    "the earlier work ran a procedure or other SQL that is not analyzed, used the driver's API or very many tables, or a caller did not pass on its tables");
        }
        Optional<String> obvious = shared(used, written.get());
        if (obvious.isPresent() || written.get().isEmpty()) {
            return obvious;
        }
        return text.usesRowCount()
                ? undetermined("a statement with ROW_COUNT or FOUND_ROWS cannot be checked")
                : findInCatalog(connection, used, statement.changes(), written.get());
    }

    private static Set<String> readBy(SqlNames statement) {
        Set<String> names = union(statement.tables(), statement.routines());
        names.removeAll(statement.operation().equals(SqlNames.INSERT) ? statement.targets() : Set.of());
        return names;
    }

    /** JPA and batches send a change later than the application makes it, so a call in between may have missed it. */
    private Optional<String> findDelayed(Connection connection, StatementText text, Set<String> readByCall) {
        Set<String> targets = text.names().map(SqlNames::changes).orElse(Set.of());
        if (readByCall.isEmpty() || targets.isEmpty() || !mayBeDelayed()) {
            return Optional.empty();
        }
        return (readByCall.contains(ANY_TABLE)
                        ? undetermined("the call has read very many tables")
                        : findInCatalog(connection, readByCall, Set.of(), targets))
                .map(reason ->
                        "That call may also have missed this change, which JPA or a batch sends only now. " + reason);
    }

    private static boolean mayBeDelayed() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().startsWith("org.hibernate.event.")
                        || frame.getClassName().startsWith("org.eclipse.persistence.")
                        || frame.getMethodName().matches("execute(Large)?Batch")));
    }

    private Optional<String> findInCatalog(
            Connection connection, Set<String> used, Set<String> targets, Set<String> written) {
        try {
            catalog.load(connection, union(used, written));
            Set<String> earlier = withCascades(connection, written);
            Set<String> changed = withCascades(connection, targets);
            Set<String> later = union(used, changed);
            return shared(later, earlier).or(() -> union(later, earlier).stream()
                    .flatMap(name -> hiddenUse(name, earlier.contains(name) || changed.contains(name)).stream())
                    .findFirst());
        } catch (SQLException e) {
            return undetermined(String.valueOf(e.getMessage()));
        }
    }

    private Set<String> withCascades(Connection connection, Set<String> tables) throws SQLException {
        Set<String> all = new TreeSet<>(tables);
        while (all.addAll(all.stream().flatMap(catalog::cascadesOf).toList())) {
            catalog.load(connection, all);
        }
        return all;
    }

    /** A name that is only read and not in the catalog is an alias or a built-in function. */
    private Optional<String> hiddenUse(String use, boolean isWritten) {
        String name = SqlNames.withoutOperation(use);
        if (name.endsWith(SqlNames.ROUTINE)) {
            return catalog.is(name, Kind.ROUTINE)
                    ? undetermined("routine '%s' can use any table".formatted(name))
                    : Optional.empty();
        }
        if (catalog.is(name, Kind.INDIRECT)) {
            return undetermined("'%s' is a view, or has partitions, rules or row security".formatted(name));
        }
        if (isWritten && catalog.is(use, Kind.TRIGGER)) {
            return undetermined("table '%s' has a trigger, or a default or check that calls a routine".formatted(name));
        }
        return isWritten && !catalog.is(name, Kind.TABLE)
                ? undetermined("the catalog has no table '%s'".formatted(name))
                : Optional.empty();
    }

    /** Two inserts share nothing. If their keys collide, the later one waits for a row lock. */
    private static Optional<String> shared(Set<String> later, Set<String> earlier) {
        return tablesOf(later)
                .filter(use -> tablesOf(earlier)
                        .filter(change -> !use.endsWith(SqlNames.INSERT) || !change.endsWith(SqlNames.INSERT))
                        .anyMatch(change -> SqlNames.keyOf(change).equals(SqlNames.keyOf(use))))
                .map(SqlNames::keyOf)
                .findFirst()
                .map(table -> "Both use table '%s', directly or through a cascading foreign key.".formatted(table));
    }

    private static Stream<String> tablesOf(Set<String> names) {
        return names.stream().filter(name -> !name.endsWith(SqlNames.ROUTINE));
    }

    private static Set<String> union(Set<String> first, Set<String> second) {
        Set<String> all = new TreeSet<>(first);
        all.addAll(second);
        return all;
    }

    private static Optional<String> undetermined(String reason) {
        return Optional.of("They may share a table, because %s.".formatted(reason));
    }
}
