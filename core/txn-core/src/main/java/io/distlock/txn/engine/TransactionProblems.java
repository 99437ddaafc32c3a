package io.distlock.txn.engine;

import io.distlock.diagnostics.CauseChain;
import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.Rejection;
import io.distlock.txn.Transaction;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the problems of one transaction. A rejection marks it as rollback-only, because the application may catch it. Thread-safe. */
public final class TransactionProblems {

    private final Transaction transaction;
    private final Set<Problem> rejected = new CopyOnWriteArraySet<>();
    private volatile @Nullable Problems problems;
    private volatile boolean isVoting;

    TransactionProblems(Transaction transaction) {
        this.transaction = transaction;
    }

    public static TransactionProblems of(Transaction transaction) {
        return transaction instanceof AdoptingTransaction adopting
                ? adopting.problems()
                : new TransactionProblems(transaction);
    }

    /** Replaces the default actions with those of an application. */
    public void reportTo(Problems application) {
        problems = application;
    }

    /** Throws if the problem is rejected. */
    public void report(Problem problem, Object... arguments) {
        Optional<RuntimeException> rejection = application().rejectionFor(problem, arguments);
        if (rejection.isPresent()) {
            transaction.setRollbackOnly(rejection.get());
            throw rejection.get();
        }
    }

    /** As {@link #report}, with the name of the transaction before the arguments. */
    public void reportWithName(Problem problem, Object... arguments) {
        report(problem, withName(arguments));
    }

    /**
     * For code that an exception would leave half done. A rejection then takes effect at the commit. It is also logged, because the
     * transaction may be rolling back for another reason. Once the votes have begun, it only warns.
     */
    public void reportAtCommit(Problem problem, Object... arguments) {
        if (isVoting) {
            application().warn(problem, arguments);
            return;
        }
        application()
                .rejectionFor(problem, arguments)
                .filter(any -> rejected.add(problem))
                .ifPresent(rejection -> {
                    application().log(problem, arguments);
                    transaction.setRollbackOnly(rejection);
                });
    }

    /** As {@link #reportAtCommit}, with the name of the transaction before the arguments. */
    public void reportAtCommitWithName(Problem problem, Object... arguments) {
        reportAtCommit(problem, withName(arguments));
    }

    /** The outcome no longer depends on the application. */
    void votingBegun() {
        isVoting = true;
    }

    /** Whether the application has finished its work and asked for a commit, and nothing has caused a rollback since. */
    public boolean isHandedOver() {
        return isVoting && transaction.rollbackCause().isEmpty();
    }

    /** Counts the rejections that have no reporter of their own, among the reasons for which the transaction has ended. */
    public void countRejections() {
        Optional<Throwable> thrown = TransactionDetails.of(transaction).exception();
        Stream.concat(thrown.stream(), transaction.rollbackCause().stream())
                .flatMap(CauseChain::of)
                .flatMap(cause -> Rejection.problemOf(cause).stream())
                .filter(problem -> problem.definition().defaultAction() == DefaultAction.ALWAYS_REJECTED)
                .distinct()
                .forEach(problem -> application().countRejection(problem));
    }

    /** The reporter of the application, whose rejections leave the transaction as it is. */
    public Problems application() {
        Problems current = problems;
        if (current == null) {
            current = Problems.withDefaults();
            problems = current;
        }
        return current;
    }

    private Object[] withName(Object[] arguments) {
        Object[] all = new Object[arguments.length + 1];
        all[0] = transaction.options().name();
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        return all;
    }
}
