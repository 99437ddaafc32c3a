package io.distlock.annotations;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.autoconfigure.manager.TransactionInDoubtException;
import io.github.resilience4j.bulkhead.annotation.Bulkhead;
import io.github.resilience4j.circuitbreaker.annotation.CircuitBreaker;
import io.github.resilience4j.ratelimiter.annotation.RateLimiter;
import io.github.resilience4j.retry.annotation.Retry;
import java.lang.annotation.Annotation;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.implementation.SuperMethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.Recover;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.annotation.Transactional;

/** Generates a bean class for each pair of methods of {@link Ours} and {@link Theirs}. Its method has the annotations of both. */
@EnableResilientMethods
@Import({Stacks.InnerCatch.class, Stacks.OuterCatch.class})
class Stacks {

    interface Ours {

        @DistributedTransaction
        void distributed();

        @DistributedTransaction
        @Transactional
        void both();

        @DistributedLock(name = "order", key = "#p0")
        @DistributedTransaction
        @Transactional
        void locked();

        @DistributedLock(name = "versioned", key = "#p0", mode = LockMode.OPTIMISTIC)
        @DistributedTransaction
        @Transactional
        void optimistic();

        @Idempotent(name = "generated", key = "#p0")
        @DistributedTransaction
        @Transactional
        void idempotent();

        @DistributedLock(name = "order", key = "#p0")
        @Transactional
        void lockedLocal();

        @Idempotent(name = "generated", key = "#p0")
        @Transactional
        void idempotentLocal();
    }

    interface Theirs {

        @Retry(name = "order")
        void retry();

        @Retry(name = "order", fallbackMethod = "pending")
        @CircuitBreaker(name = "order")
        @RateLimiter(name = "order")
        @Bulkhead(name = "order")
        void retryWithEverything();

        @Retryable(backoff = @Backoff(1))
        void retryableWithRecover();

        @org.springframework.resilience.annotation.Retryable(delay = 1, excludes = TransactionInDoubtException.class)
        void retryableOfFramework();

        @CircuitBreaker(name = "order", fallbackMethod = "unavailable")
        void answeringFallback();

        @CircuitBreaker(name = "order", fallbackMethod = "pending")
        void writingFallback();

        @Cacheable("orders")
        void cached();

        @CaughtInside
        void caughtInside();

        @CaughtOutside
        void caughtOutside();
    }

    record Stack(Method ours, Method theirs, Class<? extends Orders> type) {

        boolean has(Class<? extends Annotation> annotation) {
            return ours.isAnnotationPresent(annotation) || theirs.isAnnotationPresent(annotation);
        }

        boolean retries() {
            return theirs.getName().startsWith("retry");
        }

        @Override
        public String toString() {
            return ours.getName() + "+" + theirs.getName();
        }
    }

    static final List<Stack> ALL = methodsOf(Ours.class)
            .flatMap(ours -> methodsOf(Theirs.class).map(theirs -> new Stack(ours, theirs, generate(ours, theirs))))
            .toList();

    private static Stream<Method> methodsOf(Class<?> type) {
        return Stream.of(type.getMethods()).sorted(Comparator.comparing(Method::getName));
    }

    private static Class<? extends Orders> generate(Method ours, Method theirs) {
        String name = (ours.getName() + theirs.getName()).toLowerCase(Locale.ROOT);
        List<AnnotationDescription> annotations = Stream.of(ours, theirs)
                .flatMap(method -> Stream.of(method.getAnnotations()))
                .map(annotation -> annotation instanceof Idempotent idempotent
                        ? AnnotationDescription.Builder.ofType(Idempotent.class)
                                .define("name", name)
                                .define("key", idempotent.key())
                                .build()
                        : AnnotationDescription.ForLoadedAnnotation.of(annotation))
                .toList();
        return new ByteBuddy()
                .subclass(Orders.class)
                .name(Stacks.class.getName() + "_" + name)
                .method(ElementMatchers.named("place"))
                .intercept(SuperMethodCall.INSTANCE)
                .annotateMethod(annotations)
                .make()
                .load(Stacks.class.getClassLoader(), ClassLoadingStrategy.UsingLookup.of(MethodHandles.lookup()))
                .getLoaded();
    }

    public static class Orders {

        private volatile Runnable body = () -> {};
        private volatile Runnable savePending = () -> {};

        public void prepare(Runnable body, Runnable savePending) {
            this.body = body;
            this.savePending = savePending;
        }

        public String place(String id) {
            body.run();
            return "placed";
        }

        @Recover
        public String pending(Exception cause) {
            savePending.run();
            return "pending";
        }

        public String unavailable(Exception cause) {
            return "unavailable";
        }
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface CaughtInside {}

    @Retention(RetentionPolicy.RUNTIME)
    @interface CaughtOutside {}

    /** Without an order, it runs inside {@code @Transactional}. */
    @Aspect
    static class InnerCatch {

        @Around("@annotation(io.distlock.annotations.Stacks.CaughtInside)")
        public Object around(ProceedingJoinPoint call) throws Throwable {
            return catching(call);
        }
    }

    @Aspect
    @Order(Ordered.LOWEST_PRECEDENCE - 1)
    static class OuterCatch {

        @Around("@annotation(io.distlock.annotations.Stacks.CaughtOutside)")
        public Object around(ProceedingJoinPoint call) throws Throwable {
            return catching(call);
        }
    }

    private static Object catching(ProceedingJoinPoint call) throws Throwable {
        try {
            return call.proceed();
        } catch (RuntimeException e) {
            return "unavailable";
        }
    }
}
