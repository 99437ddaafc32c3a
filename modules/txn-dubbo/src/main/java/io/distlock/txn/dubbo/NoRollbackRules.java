package io.distlock.txn.dubbo;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.model.ProviderModel;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ReflectionUtils;

/** Reads the rollback rules of a service method from its proxy. The rules of the beans that it calls are unknown. Stateless. */
final class NoRollbackRules {

    private NoRollbackRules() {}

    /** Whether all transactions of the method commit despite the exception, and an explicit rule says so. */
    static boolean cover(Invoker<?> invoker, Invocation invocation, Throwable thrown) {
        Method method = ReflectionUtils.findMethod(
                invoker.getInterface(), invocation.getMethodName(), invocation.getParameterTypes());
        if (method == null
                || !(invoker.getUrl().getServiceModel() instanceof ProviderModel provider)
                || !(provider.getServiceInstance() instanceof Advised proxy)) {
            return false;
        }
        List<TransactionAttribute> attributes = Stream.of(proxy.getAdvisors())
                .map(Advisor::getAdvice)
                .flatMap(advice -> Stream.ofNullable(
                        advice instanceof TransactionInterceptor each ? each.getTransactionAttributeSource() : null))
                .flatMap(source ->
                        Stream.ofNullable(source.getTransactionAttribute(method, AopUtils.getTargetClass(proxy))))
                .toList();
        return attributes.stream().noneMatch(attribute -> attribute.rollbackOn(thrown))
                && attributes.stream()
                        .anyMatch(attribute -> attribute instanceof RuleBasedTransactionAttribute rules
                                && rules.getRollbackRules().stream().anyMatch(rule -> rule.getDepth(thrown) >= 0));
    }
}
