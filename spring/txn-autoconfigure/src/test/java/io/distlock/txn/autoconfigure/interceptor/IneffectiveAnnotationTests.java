package io.distlock.txn.autoconfigure.interceptor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.tcc.DistributedTransactionTccAutoConfiguration;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import jakarta.annotation.PostConstruct;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;
import org.springframework.amqp.rabbit.annotation.EnableRabbit;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.SimpleRabbitListenerContainerFactory;
import org.springframework.aop.framework.AopInfrastructureBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.scheduling.annotation.Scheduled;

/** Reports of transaction and TCC annotations that have no effect, and their absence for correct code. */
@Tag("slow")
class IneffectiveAnnotationTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DistributedTransactionAutoConfiguration.class, DistributedTransactionAdviceAutoConfiguration.class))
            .withAllowCircularReferences(true)
            .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true");
    private final ApplicationContextRunner lenient = runner.withPropertyValues("distlock.strict=false");
    private final AutoConfigurations tcc = AutoConfigurations.of(
            AopAutoConfiguration.class,
            DataSourceAutoConfiguration.class,
            DataSourceTransactionManagerAutoConfiguration.class,
            DistributedTransactionTccAutoConfiguration.class);

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.distlock.problems.annotation");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    static Stream<Arguments> certainMistakes() {
        return Stream.of(
                arguments(Seeding.class, AnnotationProblem.ON_CALLBACK, "a @PostConstruct method"),
                arguments(NeedsBeanEarly.class, AnnotationProblem.EARLY_BEAN, "Orders.order()"),
                arguments(Infrastructure.class, AnnotationProblem.NO_PROXY, "Infrastructure"),
                arguments(WholeClassJob.class, AnnotationProblem.SELF_INVOCATION, "called from tick()"),
                arguments(NoPublicMethod.class, AnnotationProblem.NO_PUBLIC_METHOD, "NoPublicMethod"),
                arguments(LostTimeout.class, AnnotationProblem.ATTRIBUTES_IGNORED, "@Patient"));
    }

    @ParameterizedTest
    @MethodSource("certainMistakes")
    void mistakeFailsStartupAndOtherwiseWarns(Class<?> bean, Problem problem, String detail) {
        lenient.withUserConfiguration(bean).run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings()).singleElement().asString().contains(problem.tag(), detail);
        runner.withUserConfiguration(bean)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining(problem.tag()));
    }

    @Test
    void listenersInCycleAreReported() {
        lenient.withUserConfiguration(Brokers.class, ListenersInCycle.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings())
                .satisfiesExactlyInAnyOrder(
                        warning ->
                                assertThat(warning).contains("@JmsListener", AnnotationProblem.CIRCULAR_LISTENER.tag()),
                        warning -> assertThat(warning)
                                .contains("@KafkaHandler", AnnotationProblem.CIRCULAR_LISTENER.tag()),
                        warning -> assertThat(warning)
                                .contains("@KafkaListener", AnnotationProblem.CIRCULAR_LISTENER.tag()),
                        warning -> assertThat(warning)
                                .contains("@RabbitListener", AnnotationProblem.CIRCULAR_LISTENER.tag()));
    }

    @Test
    void eachMistakeNamesItsPlace() {
        lenient.withUserConfiguration(CallsItself.class, WholeClassJob.class, NoPublicMethod.class, LostTimeout.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings())
                .satisfiesExactlyInAnyOrder(
                        warning -> assertThat(warning).contains("CallsItself.order()", "called from plain(),"),
                        warning -> assertThat(warning).contains("CallsItself.audit()", "called from order(),"),
                        warning -> assertThat(warning).contains("CallsItself.mail()", "called from order(),"),
                        warning -> assertThat(warning).contains("WholeClassJob.order()", "called from tick(),"),
                        warning -> assertThat(warning)
                                .contains("NoPublicMethod", AnnotationProblem.NO_PUBLIC_METHOD.tag()),
                        warning -> assertThat(warning).contains("@Patient is ignored with its timeout"));
    }

    @Test
    void correctCodeIsNotReported() {
        runner.withConfiguration(tcc)
                .withUserConfiguration(Correct.class, WholeClass.class, Stock.class, WithoutMethods.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings()).isEmpty();
    }

    @Test
    void tryWithoutBranchIsReported() {
        runner.withConfiguration(tcc)
                .withUserConfiguration(OrderingStock.class, NoParticipant.class, GenericTry.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageContainingAll(
                                AnnotationProblem.SELF_INVOCATION.tag(),
                                AnnotationProblem.TRY_WITHOUT_PARTICIPANT.tag(),
                                AnnotationProblem.TRY_ON_GENERIC_METHOD.tag()));
        lenient.withConfiguration(tcc)
                .withUserConfiguration(OrderingStock.class, NoParticipant.class, GenericTry.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings())
                .satisfiesExactlyInAnyOrder(
                        warning -> assertThat(warning).contains("@Try on", "reserve(int)", "called from order(),"),
                        warning -> assertThat(warning)
                                .contains("@Try on", "NoParticipant", AnnotationProblem.TRY_WITHOUT_PARTICIPANT.tag()),
                        warning -> assertThat(warning)
                                .contains("@Try on", "GenericTry.hold", AnnotationProblem.TRY_ON_GENERIC_METHOD.tag()));
    }

    @Test
    void implementationOfAnInterfaceWithTryMustBeAParticipant() {
        runner.withConfiguration(tcc)
                .withUserConfiguration(ForgottenParticipant.class)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(AnnotationProblem.TRY_WITHOUT_PARTICIPANT.tag()));
    }

    @Test
    void mocksAndDelegatesOfAParticipantPass() {
        runner.withConfiguration(tcc)
                .withUserConfiguration(ReservingStock.class, StockController.class, StockRouter.class)
                .withBean("mock", Reservations.class, () -> mock(Reservations.class))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings()).isEmpty();
    }

    @Test
    void confirmBehindJdkProxyIsReported() {
        lenient.withConfiguration(tcc)
                .withPropertyValues("spring.aop.proxy-target-class=false")
                .withUserConfiguration(InterfaceStock.class)
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(warnings()).singleElement().asString().contains("ship(int)", AnnotationProblem.JDK_PROXY.tag());
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    static class Orders {
        @DistributedTransaction
        public void order() {}
    }

    static class Seeding {
        @PostConstruct
        @DistributedTransaction
        void seed() {}
    }

    static class Infrastructure extends Orders implements AopInfrastructureBean {}

    @Import(Orders.class)
    static class NeedsBeanEarly implements BeanPostProcessor, Ordered {
        NeedsBeanEarly(Orders orders) {}

        @Override
        public int getOrder() {
            return 0;
        }
    }

    /** The containers never start. */
    @EnableJms
    @EnableKafka
    @EnableRabbit
    static class Brokers {
        @Bean
        DefaultJmsListenerContainerFactory jmsListenerContainerFactory() {
            DefaultJmsListenerContainerFactory factory = new DefaultJmsListenerContainerFactory();
            factory.setConnectionFactory(mock());
            factory.setAutoStartup(false);
            return factory;
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory() {
            ConcurrentKafkaListenerContainerFactory<String, String> factory =
                    new ConcurrentKafkaListenerContainerFactory<>();
            factory.setConsumerFactory(mock());
            factory.setAutoStartup(false);
            return factory;
        }

        @Bean
        SimpleRabbitListenerContainerFactory rabbitListenerContainerFactory() {
            SimpleRabbitListenerContainerFactory factory = new SimpleRabbitListenerContainerFactory();
            factory.setConnectionFactory(mock());
            factory.setAutoStartup(false);
            return factory;
        }
    }

    @DistributedTransaction
    @KafkaListener(topics = "refunds")
    static class ListenersInCycle {
        @Autowired
        ListenersInCycle self;

        @JmsListener(destination = "orders")
        public void jms(String order) {}

        @KafkaListener(topics = "orders")
        public void kafka(String order) {}

        @KafkaHandler
        public void refund(String order) {}

        @RabbitListener(queues = "orders")
        public void rabbit(String order) {}
    }

    static class CallsItself {
        public void plain() {
            order();
        }

        @DistributedTransaction
        public void order() {
            audit();
            mail();
        }

        @DistributedTransaction(propagation = Propagation.REQUIRES_NEW)
        public void audit() {}

        @DistributedTransaction(propagation = Propagation.NOT_SUPPORTED)
        public void mail() {}
    }

    @DistributedTransaction
    static class WholeClassJob {
        @Scheduled(fixedDelay = 1)
        void tick() {
            order();
        }

        public void order() {}
    }

    @DistributedTransaction
    static class NoPublicMethod {
        void order() {}
    }

    @Retention(RetentionPolicy.RUNTIME)
    @DistributedTransaction(timeout = "5m")
    @interface Patient {}

    static class LostTimeout {
        @Patient
        @DistributedTransaction("order")
        public void order() {}
    }

    static class Correct extends Orders {
        @Patient
        @DistributedTransaction(timeout = "1m")
        public void joins() {
            order();
        }

        public void programmatic(TransactionCoordinator coordinator) throws Exception {
            coordinator.execute(TransactionOptions.of("order"), () -> {
                order();
                return "";
            });
        }

        public void plain() {
            mail();
            step();
        }

        @DistributedTransaction(propagation = Propagation.NOT_SUPPORTED)
        public void mail() {}

        @DistributedTransaction(propagation = Propagation.MANDATORY)
        public void step() {}

        @DistributedTransaction(propagation = Propagation.REQUIRES_NEW)
        public void audit() {
            audit("");
        }

        @DistributedTransaction(propagation = Propagation.REQUIRES_NEW)
        public void audit(String reason) {}
    }

    @DistributedTransaction
    static class WholeClass {
        @PostConstruct
        public void init() {
            setLimit(1);
        }

        public void setLimit(int limit) {}
    }

    @TccParticipant("stock")
    static class Stock {
        @Try
        public void reserve(int pieces) {
            record();
        }

        @Confirm
        public void ship(int pieces) {}

        @Cancel
        public void release(int pieces) {}

        @DistributedTransaction
        public void record() {}
    }

    @TccParticipant("ordering")
    static class OrderingStock extends Stock {
        @Override
        public void reserve(int pieces) {}

        @Override
        public void release(int pieces) {
            reserve(-pieces);
        }

        @DistributedTransaction
        public void order() {
            reserve(1);
        }
    }

    interface Holding<T> {
        @Try
        void hold(T item);
    }

    @TccParticipant("generic")
    static class GenericTry extends Stock implements Holding<String> {
        @Override
        public void hold(String item) {}
    }

    interface StockApi {
        @Try
        void reserve(int pieces);

        @Confirm
        @DistributedTransaction
        void ship(int pieces);

        @Cancel
        void release(int pieces);
    }

    @TccParticipant("stock")
    static class InterfaceStock implements StockApi {
        @Override
        public void reserve(int pieces) {}

        @Override
        public void ship(int pieces) {}

        @Override
        public void release(int pieces) {}
    }

    interface Reservations {
        @Try
        void reserve(int pieces);
    }

    static class ForgottenParticipant implements Reservations {
        @Override
        public void reserve(int pieces) {}
    }

    @TccParticipant("reserving")
    static class ReservingStock extends ForgottenParticipant {
        @Confirm
        public void ship(int pieces) {}

        @Cancel
        public void release(int pieces) {}
    }

    static class StockController implements Reservations {
        @Autowired
        ReservingStock stock;

        @Override
        public void reserve(int pieces) {
            stock.reserve(pieces);
        }
    }

    static class StockRouter implements Reservations {
        @Autowired
        Map<String, ReservingStock> stocks;

        @Override
        public void reserve(int pieces) {
            stocks.values().forEach(stock -> stock.reserve(pieces));
        }
    }

    @DistributedTransaction
    static class WithoutMethods {}

    static class NoParticipant {
        @Try
        public void reserve(int pieces) {}
    }
}
