package io.distlock.microservices.calls;

import io.distlock.txn.DistributedTransaction;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.spring6.circuitbreaker.configure.CircuitBreakerAspect;
import java.lang.annotation.Annotation;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.aspectj.MethodInvocationProceedingJoinPoint;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.retry.annotation.AnnotationAwareRetryOperationsInterceptor;
import org.springframework.retry.annotation.Recover;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Keeps accounts, and begins transfers. Advisors apply the libraries' advice at their default orders, because this module has no weaver. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@Import({BankService.Handlers.class, BankService.Transfers.class, BankService.Guarded.class, BankService.Caller.class})
class BankService {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor breakerAdvisor(ObjectProvider<CircuitBreakerAspect> aspect) {
        return advisor(CircuitBreaker.class, Ordered.LOWEST_PRECEDENCE - 4, call -> aspect.getObject()
                .circuitBreakerAroundAdvice(
                        new MethodInvocationProceedingJoinPoint((ProxyMethodInvocation) call),
                        call.getMethod().getAnnotation(CircuitBreaker.class)));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor retryAdvisor(BeanFactory beans) {
        AnnotationAwareRetryOperationsInterceptor retries = new AnnotationAwareRetryOperationsInterceptor();
        retries.setBeanFactory(beans);
        return advisor(Retryable.class, Ordered.LOWEST_PRECEDENCE - 1, retries);
    }

    private static Advisor advisor(Class<? extends Annotation> annotation, int order, MethodInterceptor advice) {
        DefaultPointcutAdvisor advisor =
                new DefaultPointcutAdvisor(AnnotationMatchingPointcut.forMethodAnnotation(annotation), advice);
        advisor.setOrder(order);
        return advisor;
    }

    interface Accounts {

        void debit(String id, int amount);

        void credit(String id, int amount);
    }

    static class Transfers {

        @DistributedTransaction(independentCalls = true, businessKey = "#from")
        public void transfer(Accounts accounts, String from, String to, int amount) {
            if (from.compareTo(to) < 0) {
                accounts.debit(from, amount);
                accounts.credit(to, amount);
            } else {
                accounts.credit(to, amount);
                accounts.debit(from, amount);
            }
        }

        @DistributedTransaction(independentCalls = true)
        public void debitFirst(Accounts accounts, String from, String to, int amount) {
            accounts.debit(from, amount);
            accounts.credit(to, amount);
        }
    }

    /** Each method fails after its work. */
    static class Guarded {

        @DistributedTransaction
        @CircuitBreaker(name = "guarded", fallbackMethod = "fallback")
        public void withBreaker(Runnable work) {
            plain(work);
        }

        @DistributedTransaction
        @Retryable(maxAttempts = 1)
        public void withRecover(Runnable work) {
            plain(work);
        }

        @DistributedTransaction
        public void plain(Runnable work) {
            work.run();
            throw new IllegalStateException("declined");
        }

        @Recover
        public void fallback(IllegalStateException cause) {}
    }

    static class Caller {

        @Autowired
        private Guarded guarded;

        @CircuitBreaker(name = "caller", fallbackMethod = "fallback")
        public void withBreaker(Runnable work) {
            guarded.plain(work);
        }

        public void fallback(IllegalStateException cause) {}
    }

    @RestController
    static class Handlers {

        @Autowired
        private JdbcTemplate jdbc;

        @Autowired
        private Guarded guarded;

        @PostMapping("/debit")
        @Transactional
        public void debit(String id, int amount) {
            if (jdbc.queryForList("SELECT id FROM account WHERE id = ? AND balance >= ?", id, amount)
                    .isEmpty()) {
                throw new IllegalArgumentException("Insufficient balance");
            }
            credit(id, -amount);
        }

        @PostMapping("/credit")
        @Transactional
        public void credit(String id, int amount) {
            jdbc.update("UPDATE account SET balance = balance + ? WHERE id = ?", amount, id);
        }

        @PostMapping("/guarded-credit")
        public void guardedCredit(String id, int amount) {
            guarded.withBreaker(() -> credit(id, amount));
        }

        @PostMapping("/lookup")
        public void lookup() {
            throw new ResponseStatusException(HttpStatus.NOT_FOUND, "No such account");
        }

        @ExceptionHandler
        public ResponseEntity<Void> declined(IllegalArgumentException cause) {
            return ResponseEntity.badRequest().build();
        }
    }
}
