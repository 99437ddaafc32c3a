package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.autoconfigure.HealthDetails;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.tcc.BranchTable;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Looks for open branches whose participant this application has not, for example because its method was renamed: nobody ends them, and what
 * they reserved stays reserved. Thread-safe.
 */
final class AbandonedBranches implements HealthDetails {

    private final Problems problems;
    private final BranchTables tables;
    private final TransactionEngines engines;
    private volatile Map<String, Integer> found = Map.of();

    AbandonedBranches(BranchTables tables, TransactionEngines engines, Problems problems) {
        this.problems = problems;
        this.tables = tables;
        this.engines = engines;
    }

    /** Looks into all databases of participants, and warns of what was not there before. */
    void look(Consumer<Exception> onFailure) {
        Set<String> known = engines.started().stream()
                .flatMap(engine -> engine.participants().stream())
                .map(TransactionParticipant::name)
                .collect(Collectors.toSet());
        Map<String, Integer> now = new TreeMap<>();
        tables.forEach(table -> add(table, known, now, onFailure));
        now.forEach((participant, branches) -> {
            problems.report(TccProblem.UNKNOWN_PARTICIPANT, new Detail(branches), participant);
        });
        found = Map.copyOf(now);
    }

    @Override
    public Map<String, Object> details() {
        Map<String, Integer> present = found;
        return present.isEmpty() ? Map.of() : Map.of("openBranchesWithoutParticipant", present);
    }

    private static void add(
            BranchTable table, Set<String> known, Map<String, Integer> found, Consumer<Exception> onFailure) {
        try {
            table.openBranches().forEach((participant, branches) -> {
                if (!known.contains(participant)) {
                    found.merge(participant, branches, Integer::sum);
                }
            });
        } catch (Exception e) {
            onFailure.accept(e);
        }
    }
}
