package io.distlock.txn.autoconfigure.advice;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.autoconfigure.interceptor.DistributedTransactionValidator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.ClassUtils;

/** Reports Dubbo references and services whose calls would leave the transactions of this application or its callers. */
record DubboReferenceCheck(ApplicationContext context, DistributedTransactionValidator validator)
        implements ApplicationListener<ContextRefreshedEvent> {

    static final String REFERENCE = "org.apache.dubbo.config.spring.ReferenceBean";
    private static final String SERVICE = "org.apache.dubbo.config.ServiceConfig";

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        boolean reachable = ServiceList.areReachable(context.getEnvironment());
        boolean configured = reachable || ServiceList.areListed(context.getEnvironment());
        if (!event.getApplicationContext().equals(context)
                || (configured && context.containsBean("dubboBranchBinding"))) {
            return;
        }
        if (reachable
                ? hasBean(REFERENCE) || hasBean(SERVICE)
                : validator.hasAnnotatedMethods() && hasBean(REFERENCE)) {
            ApplicationProblems.of(context.getAutowireCapableBeanFactory()).report(CallProblem.DUBBO_WITHOUT_MODULE);
        }
    }

    private boolean hasBean(String type) {
        return context.getBeanNamesForType(ClassUtils.resolveClassName(type, context.getClassLoader()), false, false)
                        .length
                > 0;
    }
}
