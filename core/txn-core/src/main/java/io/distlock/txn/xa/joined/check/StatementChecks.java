package io.distlock.txn.xa.joined.check;

import io.distlock.txn.engine.TransactionProblems;
import io.distlock.txn.xa.joined.JoinedWork;
import io.distlock.txn.xa.joined.StatementObserver;
import java.util.List;

/** Lists the checks that need nothing but the statements and their connections. Stateless. */
public final class StatementChecks {

    private StatementChecks() {}

    /** Creates the checks of one transaction. */
    public static List<StatementObserver> of(JoinedWork work) {
        TransactionProblems problems = TransactionProblems.of(work.transaction());
        return List.of(
                new MissedWritesCheck(problems),
                new SecondConnectionCheck(problems, work.openHandles()),
                new SessionStateCheck(problems, work.context()::leavesCommitsToTransaction),
                new EarlyCommitCheck(problems, work),
                new WriteNotifier(work.transaction()),
                new DependentCallCheck(work.transaction(), work::conflictsOf));
    }
}
