package example;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.codec.DecoderHttpMessageReader;
import org.springframework.http.codec.EncoderHttpMessageWriter;
import org.springframework.util.ClassUtils;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.ExchangeStrategies;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/** Starts without using distlock, and writes what Spring has selected to the file that the first argument names. */
public class Probe {

    private final List<String> report = new ArrayList<>();

    public static void main(String[] arguments) throws IOException {
        try (ServerSocket silentServer = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"))) {
            SpringApplication application = new SpringApplication(Application.class, Caching.class);
            application.setDefaultProperties(properties(silentServer.getLocalPort()));
            application.addInitializers(
                    context -> context.getBeanFactory().addBeanPostProcessor(new RedisAddress(silentServer.getLocalPort())));
            Files.write(Path.of(arguments[0]), new Probe().inspect(application.run(arguments)));
            // A graceful shutdown would wait for the silent server.
            Runtime.getRuntime().halt(0);
        }
    }

    private static Map<String, Object> properties(int port) {
        Map<String, Object> properties = new HashMap<>(Map.of(
                "spring.application.name", "probe",
                "spring.main.lazy-initialization", true,
                "logging.pattern.console", "%p %c %m%n",
                "server.address", "127.0.0.1",
                "server.port", 0));
        if (has("io.distlock.lock.LockManager")) {
            properties.put("distlock.store", "memory");
        }
        if (has("io.distlock.txn.DistributedTransaction") && has("org.apache.zookeeper.ZooKeeper")) {
            properties.put("distlock.txn.log.zookeeper.connect-string", "127.0.0.1:" + port);
        }
        properties.put(
                "spring.redis.redisson.config",
                "{lazyInitialization: true, singleServerConfig: {address: 'redis://127.0.0.1:%d'}}".formatted(port));
        return properties;
    }

    private List<String> inspect(ConfigurableApplicationContext context) {
        ConditionEvaluationReport conditions = ConditionEvaluationReport.get(context.getBeanFactory());
        Stream.concat(
                        conditions.getUnconditionalClasses().stream(),
                        conditions.getConditionAndOutcomesBySource().entrySet().stream()
                                .filter(source -> source.getValue().isFullMatch())
                                .map(Map.Entry::getKey))
                .filter(source -> !source.startsWith("io.distlock."))
                .forEach(source -> report.add("condition: " + ClassUtils.getShortName(source)));
        report.add("logging: " + LoggerFactory.getILoggerFactory().getClass().getName());
        if (has("io.lettuce.core.RedisClient")) {
            report.add("library: Lettuce");
        }
        for (String bean : List.of("cacheManager", "dataSource", "redisConnectionFactory", "orders", "invoices", "redisHealthContributor")) {
            if (context.containsBean(bean)) {
                report.add("bean %s: %s".formatted(bean, context.getType(bean).getSimpleName()));
            }
        }
        if (has("org.springframework.web.client.RestClient")) {
            add("new RestTemplate()", new RestTemplate().getMessageConverters());
            addClient("RestClient.create()", RestClient.create());
            context.getBeanProvider(RestClient.Builder.class)
                    .forEach(builder -> addClient("RestClient.Builder bean", builder.build()));
        }
        if (has("org.springframework.web.servlet.DispatcherServlet")) {
            add("Spring MVC", context.getBean(RequestMappingHandlerAdapter.class).getMessageConverters());
            addCodecs("WebClient.create()", WebClient.create());
            addCodecs("WebClient.Builder bean", context.getBean(WebClient.Builder.class).build());
        }
        return report;
    }

    private void addClient(String name, Object client) {
        add(name, (List<?>) field(client, "messageConverters"));
        add(name + " transport", List.of(field(client, "clientRequestFactory")));
    }

    private void addCodecs(String name, Object client) {
        ExchangeStrategies strategies = (ExchangeStrategies) field(client, "exchangeFunction.strategies");
        add(name + " readers", strategies.messageReaders().stream()
                .map(each -> each instanceof DecoderHttpMessageReader<?> reader ? reader.getDecoder() : each)
                .toList());
        add(name + " writers", strategies.messageWriters().stream()
                .map(each -> each instanceof EncoderHttpMessageWriter<?> writer ? writer.getEncoder() : each)
                .toList());
    }

    /** One line for the list, because its order decides which converter applies. */
    private void add(String name, List<?> parts) {
        report.add(name + ": " + parts.stream()
                .map(part -> part.getClass().getSimpleName().replaceAll("(HttpMessage.*|Encoder|Decoder)$", ""))
                .toList());
    }

    private static Object field(Object owner, String path) {
        return new DirectFieldAccessor(owner).getPropertyValue(path);
    }

    private static boolean has(String type) {
        return ClassUtils.isPresent(type, null);
    }

    /** Redirects Redis clients without a property, which would show that the application uses Redis deliberately. */
    private record RedisAddress(int port) implements BeanPostProcessor {

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (name.endsWith("RedisProperties")) {
                new DirectFieldAccessor(bean).setPropertyValues(Map.of("host", "127.0.0.1", "port", port));
            }
            return bean;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass({"redis.clients.jedis.Jedis", "org.redisson.Redisson"})
    @EnableCaching
    static class Caching {}
}
