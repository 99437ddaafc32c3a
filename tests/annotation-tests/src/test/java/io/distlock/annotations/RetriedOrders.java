package io.distlock.annotations;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import io.distlock.txn.Completion;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.Propagation;
import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.retry.annotation.Retry;
import jakarta.persistence.OptimisticLockException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.Recover;
import org.springframework.retry.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.Transactional;

/** Retried methods whose bodies the tests supply. */
class RetriedOrders {

    /** Commits, and is retried. */
    static final class ProviderDown extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @Retry(name = "order")
    @DistributedTransaction(businessKey = "'order-1'", noRollbackFor = ProviderDown.class)
    @Transactional(noRollbackFor = ProviderDown.class)
    public String place(Runnable body) {
        return run(body);
    }

    @Retryable(
            retryFor = {OptimisticLockingFailureException.class, OptimisticLockException.class},
            maxAttempts = 10,
            backoff = @Backoff(delay = 20, maxDelay = 2000, multiplier = 2, random = true))
    @DistributedTransaction(writesTo = "ledger")
    @Transactional
    public String deposit(Runnable body) {
        return run(body);
    }

    @Retry(name = "order", fallbackMethod = "fallback")
    @DistributedTransaction
    @Transactional
    public String withFallback(Runnable body, Runnable fallback) {
        return run(body);
    }

    @CircuitBreaker(name = "order", fallbackMethod = "fallback")
    @DistributedTransaction
    public String bareWithFallback(Runnable body, Runnable fallback) {
        return run(body);
    }

    @CircuitBreaker(name = "open", fallbackMethod = "fallback")
    @DistributedTransaction
    @Transactional
    public String withOpenBreaker(Runnable body, Runnable fallback) {
        return run(body);
    }

    public String fallback(Runnable body, Runnable fallback, Exception cause) {
        fallback.run();
        return "fallback";
    }

    @Retry(name = "order")
    @DistributedTransaction
    @Transactional
    public String advised(Runnable body, Runnable beforeAllAttempts, Runnable beforeEachAttempt) {
        return run(body);
    }

    /** The function is the advice, and its argument runs one attempt. */
    @DistributedTransaction(noRollbackFor = ProviderDown.class)
    @Transactional
    public String around(Runnable body, Function<Supplier<String>, String> advice) {
        return run(body);
    }

    @DistributedTransaction
    public String unordered(Runnable body) {
        return run(body);
    }

    @Retry(name = "order")
    @DistributedLock(name = "version", key = "#id", mode = LockMode.OPTIMISTIC)
    @DistributedTransaction
    @Transactional
    public String versioned(String id, Runnable body) {
        return run(body);
    }

    @CircuitBreaker(name = "order", fallbackMethod = "keyedFallback")
    @Idempotent(name = "order-with-fallback", key = "#id", compare = "#id")
    @DistributedTransaction
    @Transactional
    public String onceWithFallback(String id, Runnable body, Runnable fallback) {
        return run(body);
    }

    public String keyedFallback(String id, Runnable body, Runnable fallback, Exception cause) {
        return fallback(body, fallback, cause);
    }

    @CircuitBreaker(name = "order", fallbackMethod = "fallback")
    @DistributedTransaction(writesTo = "ledger")
    public String requiringLedger(Runnable body, Runnable fallback) {
        return run(body);
    }

    @DistributedTransaction
    public String enclosing(Runnable body) {
        return run(body);
    }

    @Retry(name = "order")
    @DistributedTransaction(businessKey = "#p0")
    @Transactional
    public String keyed(String id, Runnable body) {
        return run(body);
    }

    @Retry(name = "order")
    @DistributedTransaction(completion = Completion.ASYNC)
    @Transactional
    public String asynchronously(Runnable body) {
        return run(body);
    }

    @Retry(name = "order")
    @DistributedTransaction
    @Transactional
    public String checked(Runnable body) {
        body.run();
        return RetriedOrders.<RuntimeException>raise(new IOException("no receipt"));
    }

    @Async
    @Retry(name = "order")
    @DistributedTransaction
    @Transactional
    public CompletableFuture<String> retryLater(Runnable body) {
        try {
            return CompletableFuture.completedFuture(run(body));
        } catch (IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Async
    @Bulkhead(name = "pool", type = Bulkhead.Type.THREADPOOL)
    @DistributedTransaction
    @Transactional
    public CompletableFuture<String> inBulkhead(Runnable body) {
        return CompletableFuture.completedFuture(run(body));
    }

    @Retry(name = "order")
    @DistributedTransaction(propagation = Propagation.REQUIRES_NEW)
    @Transactional
    public String separately(Runnable body) {
        return run(body);
    }

    @Retry(name = "order")
    @DistributedLock(name = "order", key = "#id")
    @Idempotent(name = "order", key = "#id", compare = "#id")
    @DistributedTransaction
    @Transactional
    public String once(String id, Runnable body) {
        return run(body);
    }

    @Retry(name = "order")
    @DistributedTransaction
    public String bare(Runnable body) {
        return run(body);
    }

    @DistributedTransaction(writesTo = "ledger")
    public void requireLedger() {}

    @Async
    @CircuitBreaker(name = "order", fallbackMethod = "fallbackLater")
    @DistributedTransaction
    @Transactional
    public CompletableFuture<String> failLater(Runnable body, Runnable fallback) {
        body.run();
        return CompletableFuture.failedFuture(new IllegalStateException("declined"));
    }

    public CompletableFuture<String> fallbackLater(Runnable body, Runnable fallback, Exception cause) {
        fallback.run();
        return CompletableFuture.completedFuture("fallback");
    }

    @SuppressWarnings("unchecked")
    private static <E extends Throwable> String raise(Throwable failure) throws E {
        throw (E) failure;
    }

    private static String run(Runnable body) {
        body.run();
        return "placed";
    }

    /** Has Spring Retry's annotation on the class. */
    @Retryable(maxAttempts = 1)
    static class Recovering {

        @DistributedTransaction
        @Transactional
        public String place(Runnable body, Runnable fallback) {
            return run(body);
        }

        @Recover
        public String recover(IllegalStateException cause, Runnable body, Runnable fallback) {
            fallback.run();
            return "fallback";
        }
    }

    /** Runs between the retry and {@code @Transactional}. */
    @Aspect
    @Order(Ordered.LOWEST_PRECEDENCE - 1)
    static class BetweenAttempts {

        @Around("execution(* io.distlock.annotations.RetriedOrders.advised(..))")
        public Object before(ProceedingJoinPoint call) throws Throwable {
            ((Runnable) call.getArgs()[2]).run();
            return call.proceed();
        }

        @Around("execution(* io.distlock.annotations.RetriedOrders.around(..)) && args(*, advice)")
        public String around(ProceedingJoinPoint call, Function<Supplier<String>, String> advice) {
            return advice.apply(() -> {
                try {
                    return (String) call.proceed();
                } catch (Throwable failure) {
                    return RetriedOrders.<RuntimeException>raise(failure);
                }
            });
        }
    }

    /** Runs between the distributed transaction and the retry. */
    @Aspect
    @Order(Ordered.LOWEST_PRECEDENCE - 20)
    static class OuterAdvice {

        @Around("execution(* io.distlock.annotations.RetriedOrders.advised(..))")
        public Object before(ProceedingJoinPoint call) throws Throwable {
            ((Runnable) call.getArgs()[1]).run();
            return call.proceed();
        }
    }

    @Aspect
    static class UnorderedRetry {

        @Around("execution(* io.distlock.annotations.RetriedOrders.unordered(..))")
        public Object retry(ProceedingJoinPoint call) throws Throwable {
            try {
                return call.proceed();
            } catch (IllegalStateException e) {
                return call.proceed();
            }
        }
    }
}
