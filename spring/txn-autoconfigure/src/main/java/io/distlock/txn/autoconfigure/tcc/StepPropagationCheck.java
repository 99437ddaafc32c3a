package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccAnnotations;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ReflectionUtils;

/** Reports TCC methods that suspend the local transaction which records their branch. Stateless. */
final class StepPropagationCheck {

    private static final Map<Integer, String> SUSPENDING = Map.of(
            TransactionDefinition.PROPAGATION_REQUIRES_NEW, "REQUIRES_NEW",
            TransactionDefinition.PROPAGATION_NOT_SUPPORTED, "NOT_SUPPORTED");

    private StepPropagationCheck() {}

    static void check(Class<?> type, Fence fence, Problems problems) {
        if (fence != Fence.LOCAL_TX) {
            return;
        }
        TransactionAttributeSource attributes = new AnnotationTransactionAttributeSource(false);
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            if (TccAnnotations.isTry(type, method) || RetryAnnotations.isPhaseTwo(method)) {
                Optional.ofNullable(attributes.getTransactionAttribute(method, type))
                        .filter(attribute -> !attribute.isReadOnly())
                        .map(attribute -> SUSPENDING.get(attribute.getPropagationBehavior()))
                        .ifPresent(propagation -> problems.reportAtStartup(
                                TccProblem.SEPARATE_TRANSACTION, type.getName(), method.getName(), propagation));
            }
        }
    }
}
