package io.distlock.txn.autoconfigure.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Outcome;
import io.distlock.txn.Propagation;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.CallableServices;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.MapPropertySource;

/** Where the names of {@code writesTo} apply, and how they are validated. No method makes a call, so each name that applies is missing. */
@ExtendWith(OutputCaptureExtension.class)
class WritesToTests {

    private static final String MISSING = CallProblem.MISSING_WRITE.tag();

    private final ApplicationContextRunner alone = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class, DistributedTransactionAdviceAutoConfiguration.class))
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true")
            .withUserConfiguration(Orders.class);
    private final ApplicationContextRunner runner = alone.withBean(
                    CallableServices.class, () -> new CallableServices("order", Set.of("order", "stock", "account")))
            .withPropertyValues("names=stock");

    @Test
    void placeholderCanListSeveralNamesInAnyCase() {
        runner.withPropertyValues("names=STOCK, Account,", "distlock.strict=false")
                .run(context -> assertThatThrownBy(context.getBean(Orders.class)::place)
                        .hasMessageContainingAll(MISSING, "'STOCK'", "'Account'"));
    }

    @Test
    void applicationCanInjectItsOnlyPointcutByType() {
        runner.withBean("audited", Pointcut.class, () -> Pointcut.TRUE)
                .run(context -> assertThat(context).hasSingleBean(Pointcut.class));
    }

    @Test
    void emptyPlaceholderRequiresNothing() {
        runner.withPropertyValues("names=")
                .run(context -> assertThatNoException().isThrownBy(context.getBean(Orders.class)::place));
    }

    @ParameterizedTest
    @CsvSource({"stok, 'only to [account, order, stock]'", "Order, own name", "${unset}, cannot be resolved"})
    void nameThatNoCallCanSatisfyFailsStartup(String name, String cause) {
        runner.withPropertyValues("names=" + name)
                .run(context -> assertThat(context).getFailure().hasMessageContainingAll("writesTo", cause));
    }

    @ParameterizedTest
    @ValueSource(classes = {Never.class, LazyAndNotSupported.class})
    void propagationWithoutATransactionFailsStartup(Class<?> bean) {
        runner.withUserConfiguration(bean)
                .run(context -> assertThat(context).getFailure().hasMessageContaining("no call joins"));
    }

    @Test
    void actionCanBeAWarning(CapturedOutput output) {
        runner.withPropertyValues("distlock.diagnostics.warn=calls.missing-write")
                .run(context -> context.getBean(Orders.class).place());

        assertThat(output).contains(MISSING);
    }

    @Test
    void nestedMethodAddsItsNamesToTheTransactionInWhichItRuns() {
        runner.run(context -> {
            Orders orders = context.getBean(Orders.class);

            orders.supports();
            orders.around(() -> assertThatThrownBy(orders::requiresNew).hasMessageContaining("Orders.requiresNew"));

            assertThatThrownBy(() -> orders.around(orders::place)).hasMessageContainingAll(MISSING, "Orders.around");
            assertThatThrownBy(() -> orders.around(orders::supports)).hasMessageContaining(MISSING);
        });
    }

    @Test
    void transactionThatTheApplicationCommitsIsChecked() {
        runner.run(context -> {
            TransactionCoordinator coordinator = context.getBean(TransactionCoordinator.class);
            Transaction transaction = coordinator.begin(TransactionOptions.of("order"));
            try (var scope = coordinator.bind(transaction)) {
                context.getBean(Orders.class).supports();
            }

            assertThat(transaction.commit()).isInstanceOf(Outcome.RolledBack.class);
        });
    }

    @Test
    void constantExceptionGetsTheViolationOnce(CapturedOutput output) {
        IOException constant = new IOException("No receipt");

        runner.run(context -> {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> context.getBean(Orders.class).fail(constant))
                        .isSameAs(constant);
            }
        });

        assertThat(constant.getSuppressed()).singleElement().asString().contains(MISSING);
        assertThat(output).doesNotContain("overridden", TransactionProblem.CHECKED_EXCEPTION.tag());
    }

    @Test
    void exceptionThatRollsBackIsNotChecked(CapturedOutput output) {
        runner.run(context -> assertThatThrownBy(
                        () -> context.getBean(Orders.class).fail(new IllegalStateException()))
                .hasNoSuppressedExceptions());

        assertThat(output).doesNotContain(MISSING);
    }

    @Test
    void callThatOtherAdviceAnswersRequiresNothing() {
        runner.withConfiguration(AutoConfigurations.of(SkippingAdvice.class))
                .withUserConfiguration(InCycle.class)
                .withAllowCircularReferences(true)
                .run(context -> {
                    assertThatNoException().isThrownBy(context.getBean(Orders.class)::place);
                    assertThatNoException().isThrownBy(context.getBean(InCycle.class)::place);
                });
    }

    @Test
    void selfInvocationIsRejectedUnlessTheCallerHasTheNames() {
        runner.withUserConfiguration(CallsItself.class).run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .message()
                .contains(AnnotationProblem.SELF_INVOCATION.tag(), "withoutNames()")
                .doesNotContain("withNames()"));
    }

    @Test
    void withoutPropagationStartupFails() {
        alone.run(context ->
                assertThat(context).getFailure().hasStackTraceContaining(CallProblem.UNCHECKED_WRITES.tag()));
    }

    @Test
    void disabledPropagationOnlyWarns(CapturedOutput output) {
        alone.withPropertyValues("distlock.txn.http.enabled=false").run(context -> {
            assertThat(output).contains(CallProblem.DISABLED_WRITE_CHECK.tag());
            assertThatNoException().isThrownBy(context.getBean(Orders.class)::place);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {ServiceList.TEST_DEFAULTS, ServiceList.TEST_TRANSACTIONS})
    void testSupportRequiresAndValidatesNothing(String source, CapturedOutput output) {
        alone.withInitializer(context ->
                        context.getEnvironment().getPropertySources().addLast(new MapPropertySource(source, Map.of())))
                .run(context -> context.getBean(Orders.class).place());

        assertThat(output).doesNotContain(MISSING, CallProblem.UNCHECKED_WRITES.tag());
    }

    static class Orders {

        @DistributedTransaction(writesTo = "${names}")
        public void place() {}

        @DistributedTransaction(writesTo = "stock", propagation = Propagation.SUPPORTS)
        public void supports() {}

        @DistributedTransaction(writesTo = "stock", propagation = Propagation.REQUIRES_NEW)
        public void requiresNew() {}

        @DistributedTransaction(writesTo = "stock", noRollbackFor = IOException.class)
        public void fail(Exception failure) throws Exception {
            throw failure;
        }

        @DistributedTransaction
        public void around(Runnable work) {
            work.run();
        }
    }

    static class InCycle {

        @Autowired
        InCycle self;

        @DistributedTransaction(writesTo = "stock")
        public void place() {}
    }

    static class Never {

        @DistributedTransaction(writesTo = "stock", propagation = Propagation.NEVER)
        public void place() {}
    }

    @Lazy
    static class LazyAndNotSupported {

        @DistributedTransaction(writesTo = "stock", propagation = Propagation.NOT_SUPPORTED)
        public void place() {}
    }

    static class CallsItself {

        @DistributedTransaction
        public void withoutNames() {
            deduct();
        }

        @DistributedTransaction(writesTo = "Stock, account")
        public void withNames() {
            deduct();
        }

        @DistributedTransaction(writesTo = "stock")
        public void deduct() {}
    }

    /** Like a cache or a rate limiter. Its advisor has the lowest precedence, and is registered last. */
    @AutoConfiguration(after = DistributedTransactionAdviceAutoConfiguration.class)
    static class SkippingAdvice {

        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor skippingAdvisor() {
            return new DefaultPointcutAdvisor(
                    AnnotationMatchingPointcut.forMethodAnnotation(DistributedTransaction.class),
                    (MethodInterceptor) call -> null);
        }
    }
}
