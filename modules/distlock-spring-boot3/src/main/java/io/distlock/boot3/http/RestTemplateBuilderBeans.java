package io.distlock.boot3.http;

import io.distlock.txn.autoconfigure.http.client.BranchInterceptor;
import io.distlock.txn.autoconfigure.http.client.RestTemplateGuard;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.web.client.RestTemplateBuilder;

/** Adds the {@link BranchInterceptor} to the templates of {@link RestTemplateBuilder} beans. */
record RestTemplateBuilderBeans(BranchInterceptor interceptor) implements BeanPostProcessor {

    /** The interceptor survives a later {@code customizers(..)}, and the customizer survives a later {@code interceptors(..)}. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean.getClass() != RestTemplateBuilder.class) {
            return bean; // a copy would lose the type of a subclass, mock or scoped proxy
        }
        return ((RestTemplateBuilder) bean).additionalInterceptors(interceptor).additionalCustomizers(template -> {
            template.getInterceptors().remove(interceptor); // it may follow the load balancer
            RestTemplateGuard.attach(template, interceptor);
        });
    }
}
