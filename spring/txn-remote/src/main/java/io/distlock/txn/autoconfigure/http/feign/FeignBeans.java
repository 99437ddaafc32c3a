package io.distlock.txn.autoconfigure.http.feign;

import feign.Client;
import feign.Feign;
import feign.Request;
import io.distlock.txn.autoconfigure.http.DeclaredBeans;
import java.lang.reflect.Modifier;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.core.NativeDetector;

/** Adds transactions to the {@link Feign.Builder} and {@link Client} beans from which applications create Feign clients manually. */
record FeignBeans(Supplier<FeignBranches> branches, DeclaredBeans beans) implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof ScopedObject) {
            return bean; // its targets are processed, and its scope may not be active
        }
        if (bean instanceof Feign.Builder builder) {
            builder.addCapability(new BranchCapability(branches.get()));
        }
        return bean instanceof Client client ? decorate(client, name) : bean;
    }

    /** Keeps the class where it can, because Spring Cloud recognizes its load-balancing clients by it. */
    private Object decorate(Client client, String name) {
        Client decorated = (request, options) -> branches.get().execute(client, request, options);
        if (Modifier.isFinal(client.getClass().getModifiers())) {
            return beans.isDeclaredAs(name, Client.class) ? decorated : client;
        }
        if (NativeDetector.inNativeImage()) {
            return client;
        }
        ProxyFactory factory = new ProxyFactory(client);
        factory.setProxyTargetClass(true);
        factory.addAdvice((MethodInterceptor)
                invocation -> invocation.getMethod().getName().equals("execute")
                                && invocation.getArguments().length == 2
                                && invocation.getArguments()[0] instanceof Request request
                                && invocation.getArguments()[1] instanceof Request.Options options
                        ? decorated.execute(request, options)
                        : invocation.proceed());
        return factory.getProxy(client.getClass().getClassLoader());
    }
}
