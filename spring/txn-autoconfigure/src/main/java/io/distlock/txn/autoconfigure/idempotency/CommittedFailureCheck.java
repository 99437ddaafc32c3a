package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Reports the exceptions of one method that commit, and so use up a key without a result. Thread-safe. */
final class CommittedFailureCheck {

    private final String name;
    private final TransactionAttribute rules;
    private final Problems problems;

    CommittedFailureCheck(String name, TransactionAttribute rules, Problems problems) {
        this.name = name;
        this.rules = rules;
        this.problems = problems;
    }

    void checkDeclared(Method method, Class<?> type) {
        boolean isDistributed = AnnotatedElementUtils.hasAnnotation(method, DistributedTransaction.class)
                || AnnotatedElementUtils.hasAnnotation(type, DistributedTransaction.class);
        for (Class<?> declared : method.getExceptionTypes()) {
            boolean isChecked =
                    !RuntimeException.class.isAssignableFrom(declared) && !Error.class.isAssignableFrom(declared);
            if (isChecked && !isDistributed && commits(declared)) {
                problems.report(IdempotencyProblem.CHECKED_EXCEPTION, name, declared.getName());
            }
        }
    }

    /** Reports at the commit, because an enclosing method can still roll the call back, and other advice can hide the exception. */
    void failed(Throwable failure, TransactionStatus status) {
        boolean shouldRollBack = rules.rollbackOn(failure);
        IdempotencyProblem problem =
                shouldRollBack ? IdempotencyProblem.HIDDEN_FAILURE : IdempotencyProblem.COMMITTED_FAILURE;
        String thrown = failure.getClass().getName();
        ThreadTransaction current = ThreadTransaction.current()
                .filter(thread -> !thread.isBypassed())
                .orElse(null);
        Runnable report = current == null
                ? () -> problems.report(problem, name, thrown)
                : () -> current.joined(new Object(), () -> new JoinedResource() {
                    @Override
                    public void beforeVotes() {
                        current.problems().reportAtCommit(problem, name, thrown);
                    }
                });
        if (current != null && !shouldRollBack) {
            report.run();
        } else if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new ClaimCommit(status, report));
        }
    }

    /** Rules apply only to instances, and no constructor is needed for one. */
    private boolean commits(Class<?> exception) {
        try {
            return !Modifier.isAbstract(exception.getModifiers())
                    && !rules.rollbackOn((Throwable) new SpringObjenesis().newInstance(exception, false));
        } catch (RuntimeException | LinkageError e) {
            return false; // reported when it is thrown
        }
    }

    /** Runs an action if the local transaction is about to commit with the claim of the key. Confined to its thread. */
    private static final class ClaimCommit implements TransactionSynchronization {

        private final TransactionStatus status;
        private final Runnable action;
        private final List<Object> laterSavepoints = new ArrayList<>();
        private boolean isUndone;

        ClaimCommit(TransactionStatus status, Runnable action) {
            this.status = status;
            this.action = action;
        }

        @Override
        public void savepoint(Object savepoint) {
            laterSavepoints.add(savepoint);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            isUndone |= !laterSavepoints.contains(savepoint);
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            if (!isUndone && !status.isRollbackOnly()) {
                action.run();
            }
        }
    }
}
