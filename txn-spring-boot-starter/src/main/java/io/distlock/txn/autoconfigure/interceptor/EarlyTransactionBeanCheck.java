package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.spring.proxy.EarlyBeanCheck;
import io.distlock.spring.proxy.Findings;
import io.distlock.spring.settings.StrictMode;
import java.lang.reflect.Method;

/** Reports annotated beans that were created too early to be proxied. {@link DistributedTransactionValidator} never sees them. Thread-safe. */
public final class EarlyTransactionBeanCheck extends EarlyBeanCheck {

    private final TransactionAnnotation annotation = new TransactionAnnotation();
    private final Findings findings;

    public EarlyTransactionBeanCheck(StrictMode strict) {
        super(DistributedTransactionValidator.class);
        this.findings = new Findings(annotation.type(), strict);
    }

    @Override
    protected void check(String beanName, Class<?> type) {
        for (Method method : DistributedTransactionValidator.annotatedMethods(type)) {
            if (annotation.isLost(type, method, null)) {
                findings.report(
                        method,
                        "has no effect, because bean '%s' was created before its proxy could be made"
                                .formatted(beanName),
                        REMEDY);
            }
        }
    }
}
