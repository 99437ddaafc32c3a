package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.DistributedTransaction;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.util.ClassUtils;

/** Decides whether a call that has thrown commits, which uses up its key without a result. Thread-safe. */
final class FailureRules {

    private final String method;
    private final TransactionAttribute local;
    private final Optional<DistributedTransaction> distributed;
    private final Problems problems;

    FailureRules(Method method, Class<?> type, TransactionAttribute local, Problems problems) {
        this.method = ClassUtils.getQualifiedMethodName(method, type);
        this.local = local;
        this.distributed = Optional.ofNullable(
                        AnnotatedElementUtils.findMergedAnnotation(method, DistributedTransaction.class))
                .or(() -> Optional.ofNullable(
                        AnnotatedElementUtils.findMergedAnnotation(type, DistributedTransaction.class)));
        this.problems = problems;
    }

    /** Only an exception of {@code noRollbackFor} commits. Logs a checked one that Spring's default would commit. */
    boolean commitsAfter(Throwable failure) {
        if (local.rollbackOn(failure)) {
            return false;
        }
        boolean isNamed = !(local instanceof RuleBasedTransactionAttribute rules)
                || rules.getRollbackRules().stream().anyMatch(rule -> rule.getDepth(failure) >= 0)
                || distributed.stream()
                        .flatMap(annotation -> Stream.of(annotation.noRollbackFor()))
                        .anyMatch(type -> type.isInstance(failure));
        if (!isNamed && distributed.isEmpty()) {
            problems.warn(
                    TransactionProblem.CHECKED_EXCEPTION,
                    method,
                    new Detail(failure.getClass().getName()));
        }
        return isNamed;
    }
}
