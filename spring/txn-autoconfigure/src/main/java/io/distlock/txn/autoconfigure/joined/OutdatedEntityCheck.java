package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.sql.StatementText;
import java.util.List;

/** Reports SQL outside local transactions that may change the row of an entity which the method has loaded. */
record OutdatedEntityCheck(LocalTransactionStack locals) implements LocalTransactionObserver {

    @Override
    public void beforeStatement(Execution execution) {
        StatementText text = execution.text();
        if (execution.isInBranch() && execution.handle().isAutoCommit() && (text.writes() || text.isCall())) {
            locals.contextsOfMethod().ifPresent(method -> {
                List<String> tables = text.readTables();
                if (text.isCall() || !tables.isEmpty()) {
                    method.beforeOtherWrite(table -> text.isCall() || tables.contains(table));
                }
            });
        }
    }
}
