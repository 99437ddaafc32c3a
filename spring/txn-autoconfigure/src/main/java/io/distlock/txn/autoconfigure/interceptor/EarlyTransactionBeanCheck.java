package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.spring.proxy.EarlyBeanCheck;
import io.distlock.spring.proxy.Findings;
import java.lang.reflect.Method;

/** Reports annotated beans that were created too early to be proxied. {@link DistributedTransactionValidator} never sees them. Thread-safe. */
public final class EarlyTransactionBeanCheck extends EarlyBeanCheck {

    private final TransactionAnnotation annotation = new TransactionAnnotation(false);
    private final Findings findings;

    public EarlyTransactionBeanCheck(Problems problems) {
        super(DistributedTransactionValidator.class);
        this.findings = new Findings(annotation.type(), problems);
    }

    @Override
    protected void check(String beanName, Class<?> type) {
        for (Method method : DistributedTransactionValidator.annotatedMethods(type)) {
            if (annotation.isLost(type, method, null)) {
                findings.report(AnnotationProblem.EARLY_BEAN, method, beanName, REMEDY);
            }
        }
    }
}
