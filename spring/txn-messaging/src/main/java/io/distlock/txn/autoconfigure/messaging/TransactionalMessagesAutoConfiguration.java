package io.distlock.txn.autoconfigure.messaging;

import io.distlock.spring.ProcessName;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.spring.settings.ConditionalOnSwitch;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.tcc.BranchTables;
import io.distlock.txn.autoconfigure.tcc.DistributedTransactionTccAutoConfiguration;
import io.distlock.txn.autoconfigure.tcc.TccProperties;
import io.distlock.txn.messaging.MessageTables;
import io.distlock.txn.messaging.TransactionalMessages;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import org.apache.rocketmq.spring.core.RocketMQTemplate;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.util.function.SingletonSupplier;

/** Auto-configuration of {@link TransactionalMessages}. */
@AutoConfiguration(after = DistributedTransactionTccAutoConfiguration.class)
@ConditionalOnSwitch("distlock.txn.messages.enabled")
@ConditionalOnBean(BranchTables.class)
@EnableConfigurationProperties(TransactionalMessagesProperties.class)
public final class TransactionalMessagesAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    MessageDatabase transactionalMessagesDatabase(
            TransactionalMessagesProperties properties, TccProperties tcc, ConfigurableListableBeanFactory beans) {
        return new MessageDatabase(properties, tcc.statementTimeout(), ApplicationProblems.of(beans), beans);
    }

    @Bean
    @ConditionalOnMissingBean
    MessageBrokers transactionalMessagesBrokers(ObjectProvider<MessageBroker<?>> brokers) {
        return new MessageBrokers(brokers.stream().toList());
    }

    @Bean
    @ConditionalOnMissingBean
    Outbox transactionalMessagesOutbox(
            MessageDatabase database,
            MessageBrokers brokers,
            BranchTables tables,
            TransactionalMessagesProperties properties,
            Environment environment,
            BeanFactory beans) {
        MessageTables stored = tablesOf(database, properties, environment);
        return new Outbox(
                ProcessName.of(environment),
                stored,
                brokers,
                ApplicationProblems.of(beans),
                properties.retryInterval(),
                () -> database.prepare(tables, stored));
    }

    @Bean
    @ConditionalOnMissingBean
    static CommitHooks transactionalMessagesCommitHooks() {
        return new CommitHooks();
    }

    @Bean
    @ConditionalOnMissingBean
    TransactionalMessages transactionalMessages(
            Outbox outbox,
            MessageDatabase database,
            MessageBrokers brokers,
            CommitHooks hooks,
            ObjectProvider<TransactionCoordinator> coordinator,
            ObjectProvider<ObservationRegistry> observations,
            BeanFactory beans) {
        return new SpringTransactionalMessages(
                outbox,
                new LocalOutbox(database, outbox, hooks, ApplicationProblems.of(beans)),
                hooks,
                new MessageSerializer(
                        brokers, SingletonSupplier.of(() -> observations.getIfUnique(() -> ObservationRegistry.NOOP))),
                SingletonSupplier.of(coordinator::getObject));
    }

    private static MessageTables tablesOf(
            MessageDatabase database, TransactionalMessagesProperties properties, Environment environment) {
        return database.tables(
                Outbox.participantName(environment.getProperty("spring.application.name", "")), properties.ordered());
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(KafkaTemplate.class)
    static class KafkaConfiguration {

        @Bean
        @ConditionalOnMissingBean
        KafkaBroker transactionalMessagesKafka(
                ConfigurableListableBeanFactory beans,
                TransactionalMessagesProperties properties,
                Environment environment) {
            CloudStreamBinder.warnOfJsonSerializer(
                    environment, beans.getBeanClassLoader(), ApplicationProblems.of(beans));
            return new KafkaBroker(beans, properties.ordered());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RabbitTemplate.class)
    static class RabbitConfiguration {

        @Bean
        @ConditionalOnMissingBean
        RabbitBroker transactionalMessagesRabbit(ConfigurableListableBeanFactory beans) {
            return new RabbitBroker(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RocketMQTemplate.class)
    static class RocketConfiguration {

        @Bean
        @ConditionalOnMissingBean
        RocketBroker transactionalMessagesRocket(
                ConfigurableListableBeanFactory beans,
                MessageDatabase database,
                TransactionalMessagesProperties properties,
                Environment environment) {
            return new RocketBroker(beans, tablesOf(database, properties, environment));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class MetricsConfiguration {

        @Bean
        @ConditionalOnMissingBean
        MessageMetrics transactionalMessagesMetrics(ObjectProvider<Outbox> outbox) {
            return new MessageMetrics(outbox);
        }
    }
}
