package io.distlock.txn.xa;

import io.distlock.txn.xa.TableCatalog.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides whether a statement can depend on what another branch has written to the same database. Confined to one thread at a time. */
public final class TableConflicts {

    private final TableCatalog catalog = new TableCatalog();

    /**
     * Returns a sentence that names the shared table, or says why that cannot be determined. Empty if there is no conflict.
     *
     * @param connection on which the statement is about to run
     * @param written see {@link BranchWrites#names}
     */
    public Optional<String> find(Connection connection, String sql, Optional<Set<String>> written) {
        SqlNames statement = SqlNames.of(sql).orElse(null);
        if (statement == null) {
            return undetermined("this statement is a procedure call, DDL or other SQL that is not analyzed");
        }
        Set<String> used = new TreeSet<>(statement.tables());
        used.addAll(statement.routines());
        if (used.isEmpty()) {
            return Optional.empty();
        }
        if (written.isEmpty()) {
            return undetermined(
                    "the earlier work ran a procedure or other SQL that is not analyzed, or passed through an older release");
        }
        Optional<String> obvious = shared(used, written.get());
        if (obvious.isPresent() || written.get().isEmpty()) {
            return obvious;
        }
        try {
            return findInCatalog(connection, used, statement.targets(), written.get());
        } catch (SQLException e) {
            return undetermined(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> findInCatalog(
            Connection connection, Set<String> used, Set<String> targets, Set<String> written) throws SQLException {
        catalog.load(connection, union(used, written));
        Set<String> earlier = withCascades(connection, written);
        Set<String> changed = withCascades(connection, targets);
        Set<String> later = union(used, changed);
        return shared(later, earlier).or(() -> union(later, earlier).stream()
                .flatMap(name -> hiddenUse(name, earlier.contains(name) || changed.contains(name)).stream())
                .findFirst());
    }

    private Set<String> withCascades(Connection connection, Set<String> tables) throws SQLException {
        Set<String> all = new TreeSet<>(tables);
        while (all.addAll(all.stream().flatMap(catalog::cascadesOf).toList())) {
            catalog.load(connection, all);
        }
        return all;
    }

    /** A name that is only read and not in the catalog is an alias or a built-in function. */
    private Optional<String> hiddenUse(String name, boolean isWritten) {
        if (name.endsWith(SqlNames.ROUTINE)) {
            return catalog.is(name, Kind.ROUTINE)
                    ? undetermined("routine '%s' can use any table".formatted(name))
                    : Optional.empty();
        }
        if (catalog.is(name, Kind.INDIRECT)) {
            return undetermined("'%s' is a view, or has partitions, rules or row security".formatted(name));
        }
        if (isWritten && catalog.is(name, Kind.TRIGGER)) {
            return undetermined("table '%s' has a trigger, or a default or check that calls a routine".formatted(name));
        }
        return isWritten && !catalog.is(name, Kind.TABLE)
                ? undetermined("the catalog has no table '%s'".formatted(name))
                : Optional.empty();
    }

    private static Optional<String> shared(Set<String> later, Set<String> earlier) {
        return tablesOf(later)
                .filter(tablesOf(earlier).toList()::contains)
                .findFirst()
                .map(table -> "Both use table '%s', directly or through a cascading foreign key.".formatted(table));
    }

    private static Stream<String> tablesOf(Set<String> names) {
        return names.stream().filter(name -> !name.endsWith(SqlNames.ROUTINE)).map(TableCatalog::keyOf);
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
