package io.distlock.microservices.writes;

import com.alibaba.csp.sentinel.annotation.SentinelResource;
import com.alibaba.csp.sentinel.annotation.aspectj.SentinelResourceAspect;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.spring6.circuitbreaker.configure.CircuitBreakerAspect;
import java.lang.annotation.Annotation;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.aspectj.lang.ProceedingJoinPoint;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.aspectj.MethodInvocationProceedingJoinPoint;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.web.client.RestClient;

/** Begins and receives transactions. Advisors apply the libraries' aspects, because AspectJ's weaver would slow every test of this module. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@Import({Orders.class, Calls.class, Handlers.class, Handlers.Reservations.class})
class WritingService {

    @Bean
    @LoadBalanced
    RestClient.Builder restClientBuilder() {
        return RestClient.builder();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor sentinelAdvisor() {
        return advisor(SentinelResource.class, call -> new SentinelResourceAspect()
                .invokeResourceWithSentinel(joinPoint(call)));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor resilience4jAdvisor(ObjectProvider<CircuitBreakerAspect> aspect) {
        return advisor(CircuitBreaker.class, call -> aspect.getObject()
                .circuitBreakerAroundAdvice(joinPoint(call), call.getMethod().getAnnotation(CircuitBreaker.class)));
    }

    private static Advisor advisor(Class<? extends Annotation> annotation, MethodInterceptor advice) {
        return new DefaultPointcutAdvisor(AnnotationMatchingPointcut.forMethodAnnotation(annotation), advice);
    }

    private static ProceedingJoinPoint joinPoint(MethodInvocation call) {
        return new MethodInvocationProceedingJoinPoint((ProxyMethodInvocation) call);
    }
}
