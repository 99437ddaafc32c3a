package io.distlock.txn.autoconfigure.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.InDoubtFailure;
import io.distlock.txn.Propagation;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.manager.TransactionInDoubtException;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.resilience.retry.MethodRetryPredicate;
import org.springframework.transaction.TransactionException;

@Tag("slow")
class InDoubtRetryCheckTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class, DistributedTransactionAdviceAutoConfiguration.class))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");

    @Test
    void retriesOfAnUnknownOutcomeFailStartup() {
        runner.withUserConfiguration(Enabled.class, Unsafe.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining(TransactionProblem.RETRY_IN_DOUBT.tag()));
    }

    @Test
    void eachRetryOfAnUnknownOutcomeIsReported() {
        assertReports(3, Enabled.class, Unsafe.class);
    }

    @Test
    void otherRetriesAreSilent() {
        assertReports(0, Enabled.class, Safe.class);
    }

    @Test
    void annotationWithoutEffectIsSilent() {
        assertReports(0, Unsafe.class);
    }

    private void assertReports(long expected, Class<?>... beans) {
        runner.withPropertyValues("distlock.strict=false")
                .withUserConfiguration(beans)
                .run(context -> {
                    AtomicLong reports = new AtomicLong();
                    ApplicationProblems.of(context.getBeanFactory())
                            .counts()
                            .observe((key, count) -> reports.addAndGet(
                                    key.problem().equals(TransactionProblem.RETRY_IN_DOUBT) ? count : 0));

                    assertThat(reports).hasValue(expected);
                });
    }

    @EnableResilientMethods
    static class Enabled {}

    @Retryable
    static class Unsafe {

        @DistributedTransaction
        public void byClass() {}

        @Retryable(TransactionException.class)
        @DistributedTransaction
        public void bySupertype() {}

        @Retryable(excludes = io.distlock.txn.TransactionInDoubtException.class)
        @DistributedTransaction
        public void excludingTheExceptionOfTheCore() {}
    }

    @Retryable
    static class Safe {

        @Retryable(excludes = TransactionInDoubtException.class)
        @DistributedTransaction
        public void excluding() {}

        @Retryable(OptimisticLockingFailureException.class)
        @DistributedTransaction
        public void includingAnother() {}

        @Retryable(predicate = Known.class)
        @DistributedTransaction
        public void withPredicate() {}

        @Idempotent(key = "#id")
        @DistributedTransaction
        public void idempotent(String id) {}

        @DistributedTransaction(propagation = Propagation.MANDATORY)
        public void neverCommitting() {}
    }

    static class Known implements MethodRetryPredicate {

        @Override
        public boolean shouldRetry(Method method, Throwable failure) {
            return InDoubtFailure.find(failure).isEmpty();
        }
    }
}
