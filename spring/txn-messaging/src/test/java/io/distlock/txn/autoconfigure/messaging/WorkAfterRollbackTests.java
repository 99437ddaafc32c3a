package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.messaging.TransactionalMessagesTests.Application;
import io.distlock.txn.autoconfigure.messaging.TransactionalMessagesTests.RecordingBroker;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A retry or fallback that runs no SQL of its own, after {@code @Transactional} on the annotated method has rolled back. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class WorkAfterRollbackTests {

    private static final String WARNING = TransactionProblem.WRITE_AFTER_ROLLBACK.tag();

    enum Work {
        MESSAGE,
        STEP;

        void runIn(ApplicationContext context) {
            if (this == MESSAGE) {
                context.getBean(TransactionalMessages.class).send(KafkaMessage.of("orders", "placed"));
            } else {
                context.getBean(Stock.class).reserve("book");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void workOfARestartedRetryIsNotReported(Work work, CapturedOutput output) {
        run(context -> {
            AtomicBoolean isFirst = new AtomicBoolean(true);
            return context.getBean(Orders.class).withRetry(() -> {
                work.runIn(context);
                if (isFirst.getAndSet(false)) {
                    throw new IllegalStateException("conflict");
                }
            });
        });

        assertThat(output).doesNotContain(WARNING);
    }

    @ParameterizedTest
    @EnumSource
    void workOfAFallbackIsReported(Work work, CapturedOutput output) {
        failAfter(work::runIn, work::runIn);

        assertThat(output).containsOnlyOnce(WARNING);
    }

    @ParameterizedTest
    @EnumSource
    void workOfTheFailedAttemptIsNotReported(Work work, CapturedOutput output) {
        failAfter(work::runIn, context -> {});

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void fallbackThatChangesNoRowIsNotReported(CapturedOutput output) {
        failAfter(Work.STEP::runIn, context -> context.getBean(JdbcTemplate.class)
                .update("UPDATE entry SET id = 2 WHERE id = 0"));

        assertThat(output).doesNotContain(WARNING);
    }

    private static void failAfter(Consumer<ApplicationContext> attempt, Consumer<ApplicationContext> fallback) {
        run(context -> context.getBean(Orders.class)
                .withFallback(
                        () -> {
                            attempt.accept(context);
                            throw new IllegalStateException("declined");
                        },
                        () -> fallback.accept(context)));
    }

    private static void run(Function<ApplicationContext, String> call) {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class, Shop.class)
                .withPropertyValues(
                        "spring.application.name=order",
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                        "distlock.initialize-schema=always",
                        "distlock.txn.services=order",
                        "distlock.txn.http.enabled=false",
                        "distlock.txn.messages.enabled=true")
                .run(context -> {
                    context.getBean(JdbcTemplate.class).execute("CREATE TABLE entry (id INT)");

                    assertThat(call.apply(context)).isEqualTo("placed");
                });
    }

    @Configuration(proxyBeanMethods = false)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @Import({Orders.class, Stock.class, RecordingBroker.class})
    static class Shop {

        /** Runs between the distributed and the local transaction, as Resilience4j's aspects do. */
        @Bean
        @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
        static Advisor recovery() {
            MethodInterceptor advice = invocation -> {
                ProxyMethodInvocation attempt = (ProxyMethodInvocation) invocation;
                try {
                    return attempt.invocableClone().proceed();
                } catch (IllegalStateException failure) {
                    if (invocation.getArguments().length == 1) {
                        return attempt.invocableClone().proceed();
                    }
                    ((Runnable) invocation.getArguments()[1]).run();
                    return "placed";
                }
            };
            NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(advice);
            advisor.setClassFilter(Orders.class::isAssignableFrom);
            advisor.setMappedName("with*");
            advisor.setOrder(Ordered.LOWEST_PRECEDENCE - 5);
            return advisor;
        }
    }

    static class Orders {

        @DistributedTransaction
        @Transactional
        public String withRetry(Runnable work) {
            work.run();
            return "placed";
        }

        @DistributedTransaction
        @Transactional
        public String withFallback(Runnable work, Runnable fallback) {
            work.run();
            return "placed";
        }
    }

    @TccParticipant("stock")
    static class Stock {

        @Try
        public void reserve(String item) {}

        @Confirm
        public void ship(String item) {}

        @Cancel
        public void release(String item) {}
    }
}
