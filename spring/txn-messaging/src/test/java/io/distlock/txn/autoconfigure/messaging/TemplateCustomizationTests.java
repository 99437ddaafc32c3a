package io.distlock.txn.autoconfigure.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.mockito.Mockito.mock;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.rabbitmq.client.AMQP;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.autoconfigure.OptionalLibrary;
import io.distlock.txn.messaging.KafkaMessage;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.StoredMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.MessageProperties;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.support.DefaultMessagePropertiesConverter;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SimpleBeanTargetSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.core.RoutingKafkaTemplate;
import org.springframework.kafka.support.SendResult;
import org.springframework.kafka.support.serializer.JacksonJsonSerializer;

/** What an application changes in its templates is honored or reported. No broker is contacted. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class TemplateCustomizationTests {

    private static final KafkaMessage KEYED =
            KafkaMessage.of("orders", "7", "x").withTemplate("template");
    private static final RabbitMessage PLACED =
            RabbitMessage.of("shop", "placed", "x").withTemplate("template");
    private static final String WARNING = "withTemplate()";

    private final Logger log = (Logger) LoggerFactory.getLogger("io.distlock");
    private final DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
    private final KafkaBroker kafka = new KafkaBroker(beans, true);
    private final RabbitBroker rabbit = new RabbitBroker(beans);

    @BeforeEach
    void showWarnings() {
        log.setLevel(Level.WARN);
    }

    @AfterEach
    void close() {
        log.setLevel(null);
        kafka.close();
        rabbit.close();
    }

    @ParameterizedTest
    @CsvSource({
        "partitioner.class, org.apache.kafka.clients.producer.RoundRobinPartitioner",
        "partitioner.ignore.keys, true"
    })
    void settingThatDefeatsTheOrderIsRejectedEachTime(String name, String value) {
        beans.registerSingleton("template", new KafkaTemplate<>(factory(Map.of(name, value))));

        for (int i = 0; i < 2; i++) {
            assertThatRuntimeException()
                    .isThrownBy(() -> store(KEYED))
                    .withMessageContainingAll(MessageProblem.ORDER_NOT_KEPT.tag(), "'template'", name + "=" + value);
        }
    }

    /** With one request in flight, only a duplicate can arrive late. */
    @Test
    void producerWithoutIdempotenceIsAccepted(CapturedOutput output) {
        beans.registerSingleton("template", new KafkaTemplate<>(factory(Map.of("enable.idempotence", "false"))));

        store(KEYED);

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void templateThatCannotBeInspectedIsAccepted() {
        beans.registerSingleton("template", OptionalLibrary.missingFrom(Uninspectable.class, KafkaTemplate.class));

        store(KEYED);
    }

    @Test
    void partitionerIsNotReportedIfItDefeatsNoOrder(CapturedOutput output) {
        beans.registerSingleton(
                "template", new KafkaTemplate<>(factory(Map.of("partitioner.class", RoundRobinPartitioner.class))));

        store(KEYED.withPartition(1));
        store(KafkaMessage.of("orders", "x"));
        try (KafkaBroker unordered = new KafkaBroker(beans, false)) {
            unordered.serialize(KEYED, "id", Map.of());
        }

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void kafkaOverridesAreRejectedEachTime() {
        beans.registerSingleton("template", proxyOf(new PrefixingTemplate(new VaultFactory())));

        for (int i = 0; i < 2; i++) {
            assertThatRuntimeException()
                    .isThrownBy(() -> store(KEYED))
                    .withMessageContainingAll(
                            MessageProblem.CUSTOMIZATION_SKIPPED.tag(),
                            "PrefixingTemplate.send()",
                            "VaultFactory.getProducerConfigs()");
        }
    }

    @Test
    void postProcessorsOnlyWarn(CapturedOutput output) {
        ProducerFactory<Object, Object> factory = factory(Map.of());
        factory.addPostProcessor(producer -> producer);
        beans.registerSingleton("template", new KafkaTemplate<>(factory));

        store(KEYED);
        store(KEYED);

        assertThat(output)
                .containsOnlyOnce(MessageProblem.SETTING_SKIPPED.tag())
                .contains("post processors");
    }

    @Test
    void rabbitOverrideIsRejected() {
        beans.registerSingleton("template", proxyOf(new WrappingTemplate()));

        assertThatRuntimeException()
                .isThrownBy(() -> store(PLACED))
                .withMessageContainingAll(
                        MessageProblem.CUSTOMIZATION_SKIPPED.tag(), "WrappingTemplate.convertMessageIfNecessary()");
    }

    @Test
    void userIdExpressionOnlyWarns(CapturedOutput output) {
        RabbitTemplate template = new RabbitTemplate(mock(ConnectionFactory.class));
        template.setUserIdExpressionString("'guest'");
        beans.registerSingleton("template", proxyOf(template));

        store(PLACED);

        assertThat(output)
                .containsOnlyOnce(MessageProblem.SETTING_SKIPPED.tag())
                .contains("userIdExpression");
    }

    @Test
    void proxiesAndLibrarySubclassesAreNotReported(CapturedOutput output) {
        @SuppressWarnings("unchecked")
        ProducerFactory<Object, Object> proxied =
                (ProducerFactory<Object, Object>) new ProxyFactory(factory(Map.of())).getProxy();
        beans.registerSingleton("template", proxyOf(proxyOf(new KafkaTemplate<>(proxied))));
        beans.registerSingleton("routing", new RoutingKafkaTemplate(Map.of(Pattern.compile(".*"), factory(Map.of()))));
        beans.registerSingleton("rabbit", proxyOf(new RabbitTemplate(mock(ConnectionFactory.class))));

        store(KEYED);
        store(KEYED.withTemplate("routing"));
        store(PLACED.withTemplate("rabbit"));

        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void interceptorBehindAScopedProxyIsCalled() {
        KafkaTemplate<Object, Object> template = new KafkaTemplate<>(factory(Map.of()));
        template.setProducerInterceptor(new BrokerSerializationTests.TenantInterceptor());
        beans.registerSingleton("target", template);
        SimpleBeanTargetSource source = new SimpleBeanTargetSource();
        source.setTargetBeanName("target");
        source.setBeanFactory(beans);
        ProxyFactory proxy = new ProxyFactory();
        proxy.setTargetSource(source);
        beans.registerSingleton("template", proxy.getProxy());

        assertThat(store(KEYED).fields()).containsValue("tenant");
    }

    @Test
    void serializersFollowAnUpdateOfTheFactory() {
        ProducerFactory<Object, Object> factory = factory(Map.of());
        beans.registerSingleton("template", new KafkaTemplate<>(factory));
        store(KEYED);

        factory.updateConfigs(Map.of("value.serializer", JacksonJsonSerializer.class));

        assertThat(store(KEYED).fields().get("value"))
                .asBase64Decoded()
                .asString(UTF_8)
                .isEqualTo("\"x\"");
    }

    @Test
    void propertiesConverterIsCalled() {
        RabbitTemplate template = new RabbitTemplate(mock(ConnectionFactory.class));
        template.setMessagePropertiesConverter(new DefaultMessagePropertiesConverter() {
            @Override
            public AMQP.BasicProperties fromMessageProperties(MessageProperties source, String charset) {
                return super.fromMessageProperties(source, charset)
                        .builder()
                        .appId("checkout")
                        .build();
            }
        });
        beans.registerSingleton("template", proxyOf(template));

        assertThat(store(PLACED).fields().get("properties"))
                .asBase64Decoded()
                .containsSequence("checkout".getBytes(UTF_8));
    }

    private StoredMessage store(KafkaMessage message) {
        return kafka.serialize(message, "id", Map.of());
    }

    private StoredMessage store(RabbitMessage message) {
        return rabbit.serialize(message, "id", Map.of());
    }

    private static Object proxyOf(Object target) {
        ProxyFactory proxy = new ProxyFactory(target);
        proxy.setProxyTargetClass(true);
        return proxy.getProxy();
    }

    private static ProducerFactory<Object, Object> factory(Map<String, Object> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("key.serializer", StringSerializer.class);
        config.put("value.serializer", StringSerializer.class);
        return new DefaultKafkaProducerFactory<>(config);
    }

    static class PrefixingTemplate extends KafkaTemplate<Object, Object> {

        PrefixingTemplate(ProducerFactory<Object, Object> factory) {
            super(factory);
        }

        @Override
        public CompletableFuture<SendResult<Object, Object>> send(ProducerRecord<Object, Object> record) {
            return super.send(new ProducerRecord<>("test." + record.topic(), record.key(), record.value()));
        }
    }

    static class VaultFactory extends DefaultKafkaProducerFactory<Object, Object> {

        VaultFactory() {
            super(factory(Map.of()).getConfigurationProperties());
        }

        @Override
        protected Map<String, Object> getProducerConfigs() {
            Map<String, Object> config = super.getProducerConfigs();
            config.put("security.protocol", "SSL");
            return config;
        }
    }

    static class WrappingTemplate extends RabbitTemplate {

        WrappingTemplate() {
            super(mock(ConnectionFactory.class));
        }

        @Override
        protected Message convertMessageIfNecessary(Object object) {
            return super.convertMessageIfNecessary("[" + object + "]");
        }
    }

    public static class Uninspectable extends KafkaTemplate<Object, Object> {

        public Uninspectable() {
            super(new DefaultKafkaProducerFactory<>(Map.of(
                    "key.serializer", StringSerializer.class,
                    "value.serializer", StringSerializer.class)));
        }

        void use(OptionalLibrary library) {}
    }
}
