package io.distlock.txn.autoconfigure.advice;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.autoconfigure.interceptor.DistributedTransactionValidator;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.ClassUtils;

/** Reports Dubbo references without txn-dubbo, in an application that begins transactions or can be called in one. */
record DubboReferenceCheck(ApplicationContext context, DistributedTransactionValidator validator)
        implements ApplicationListener<ContextRefreshedEvent> {

    static final String REFERENCE = "org.apache.dubbo.config.spring.ReferenceBean";

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        Class<?> reference = ClassUtils.resolveClassName(REFERENCE, context.getClassLoader());
        if (event.getApplicationContext().equals(context)
                && (validator.hasAnnotatedMethods() || ServiceList.areReachable(context.getEnvironment()))
                && !context.containsBean("dubboBranchBinding")
                && context.getBeanNamesForType(reference, false, false).length > 0) {
            ApplicationProblems.of(context.getAutowireCapableBeanFactory()).report(CallProblem.DUBBO_WITHOUT_MODULE);
        }
    }
}
