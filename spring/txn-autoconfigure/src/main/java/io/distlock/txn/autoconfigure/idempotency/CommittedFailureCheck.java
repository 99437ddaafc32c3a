package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.objenesis.SpringObjenesis;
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
        DistributedTransaction distributed = Optional.ofNullable(
                        AnnotatedElementUtils.findMergedAnnotation(method, DistributedTransaction.class))
                .orElseGet(() -> AnnotatedElementUtils.findMergedAnnotation(type, DistributedTransaction.class));
        for (Class<?> declared : method.getExceptionTypes()) {
            boolean isChecked =
                    !RuntimeException.class.isAssignableFrom(declared) && !Error.class.isAssignableFrom(declared);
            boolean rollsBackOutside = distributed != null
                    && Stream.of(distributed.rollbackFor()).anyMatch(rule -> rule.isAssignableFrom(declared));
            if (isChecked && !rollsBackOutside && commits(declared)) {
                problems.report(IdempotencyProblem.CHECKED_EXCEPTION, name, declared.getName());
            }
        }
    }

    /** Reports at the commit, because the rules of an enclosing method can still roll the call back. */
    void failed(Throwable failure) {
        if (rules.rollbackOn(failure)) {
            return;
        }
        String thrown = failure.getClass().getName();
        ThreadTransaction current = ThreadTransaction.current()
                .filter(thread -> !thread.isBypassed())
                .orElse(null);
        if (current != null) {
            var unused = current.joined(new Object(), () -> new JoinedResource() {
                @Override
                public void beforeVotes() {
                    current.problems().reportAtCommit(IdempotencyProblem.COMMITTED_FAILURE, name, thrown);
                }
            });
        } else if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    problems.report(IdempotencyProblem.COMMITTED_FAILURE, name, thrown);
                }
            });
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
}
