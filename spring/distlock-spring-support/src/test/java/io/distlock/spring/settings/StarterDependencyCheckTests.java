package io.distlock.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.ConfigProblem;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.OverridingClassLoader;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.repository.CrudRepository;
import org.springframework.http.converter.HttpMessageConverter;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

/** Runs Spring Boot's auto-configuration up to the bean definitions. The nightly step starter-effects uses the real starters. */
@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("removal") // RestTemplate
class StarterDependencyCheckTests {

    @TempDir
    Path starterJar;

    private final List<Class<?>> ownBeans = new ArrayList<>();
    private RuntimeException end = new SpringApplication.AbandonedRunException();
    private ClassLoader parent = getClass().getClassLoader();
    private CapturedOutput output;

    @BeforeEach
    void capture(CapturedOutput output) {
        this.output = output;
    }

    @ParameterizedTest
    @CsvSource({
        "distlock, spring.cache.type=caffeine",
        "distlock-redis, management.health.redis.enabled=false",
        "consensus, spring.data.redis.client-type=jedis",
        "txn-jdbc, spring.datasource.type=org.apache.tomcat.jdbc.pool.DataSource",
        "txn, spring.http.codecs.preferred-json-mapper=jackson2"
    })
    void warnsUntilTheRemedyIsApplied(String starter, String remedy) throws IOException {
        assertThat(start(starter, "--distlock.store=jdbc", "--distlock.strict=true"))
                .contains(ConfigProblem.STARTER_CHANGES_DEFAULT.tag(), "set " + remedy);
        assertThat(start(starter, "--distlock.store=jdbc", "--" + remedy)).doesNotContain(remedy);
    }

    @ParameterizedTest
    @CsvSource({
        "distlock, spring.cache.type=redis, caches in Redis",
        "distlock, spring.cache.redis.timeToLive=1m, caches in Redis",
        "distlock, spring.data.redis.host=localhost, health is DOWN",
        "distlock, spring.data.redis.client-type=lettuce, instead of Jedis",
        "distlock-jdbc, spring.datasource.hikari.maximum-pool-size=5, includes HikariCP",
        "txn, spring.http.codecs.preferred-json-mapper=jackson, WebFlux and WebClient"
    })
    void acceptsADeliberateChoice(String starter, String property, String warning) throws IOException {
        assertThat(start(starter, "--distlock.store=jdbc", "--" + property)).doesNotContain(warning);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {CacheManager.class, RedisCacheConfiguration.class, RedisCacheManagerBuilderCustomizer.class})
    void acceptsACacheThatABeanConfigures(Class<?> bean) throws IOException {
        ownBeans.add(bean);

        assertThat(start("distlock")).doesNotContain("caches in Redis");
    }

    @Test
    void acceptsRedisHealthWhileLocksUseRedis() throws IOException {
        assertThat(start("distlock")).doesNotContain("health is DOWN");
        assertThat(start("distlock", "--distlock.enabled=false")).contains("health is DOWN");
    }

    @Test
    void ignoresThePoolOfAServletContainer() throws IOException {
        parent = new OverridingClassLoader(parent) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith("org.apache.tomcat.jdbc.");
            }
        };

        assertThat(start("txn-jdbc")).doesNotContain("spring.datasource.type=org.apache.tomcat");
    }

    @Test
    void ignoresLibrariesThatTheStarterDoesNotInclude() throws IOException {
        assertThat(start("distlock-zookeeper")).doesNotContain("starter includes");
    }

    @Test
    void namesOnlyClientsWithDefaultConverters() throws IOException {
        assertThat(start("txn"))
                .contains(
                        ConfigProblem.CLIENT_JSON_LIBRARY.tag(),
                        "$DefaultTemplate",
                        "$DefaultRestClient",
                        "$DefaultWebClient")
                .doesNotContain("$InjectedClients", "$ConfiguredClient");
    }

    @Test
    void explainsAMissingRepository() throws IOException {
        end = new NoSuchBeanDefinitionException(CrudRepository.class);

        assertThat(start("distlock")).contains(ConfigProblem.SKIPPED_REPOSITORY.tag(), "CrudRepository", "@Table");
    }

    private String start(String starter, String... arguments) throws IOException {
        Path metadata = starterJar.resolve("META-INF/maven/io.distlock/" + starter + "-spring-boot-starter");
        Files.writeString(Files.createDirectories(metadata).resolve("pom.properties"), "");
        int earlier = output.length();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {starterJar.toUri().toURL()}, parent)) {
            SpringApplication application = new SpringApplication(new DefaultResourceLoader(loader), Application.class);
            application.setWebApplicationType(WebApplicationType.NONE);
            application.addInitializers(context -> register((GenericApplicationContext) context));
            assertThatThrownBy(() -> application.run(arguments)).isSameAs(end);
        }
        return output.getAll().substring(earlier);
    }

    private void register(GenericApplicationContext context) {
        ownBeans.forEach(type -> context.registerBean("own", type));
        context.registerBean(BeanFactoryPostProcessor.class, () -> beans -> {
            throw end;
        });
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableCaching
    static class Application {}

    static class DefaultTemplate {
        static final RestTemplate CLIENT = new RestTemplate();
    }

    static class DefaultRestClient {
        final RestClient client = RestClient.builder().build();
    }

    static class DefaultWebClient {
        final WebClient client = WebClient.create("/invoices");
    }

    static class InjectedClients {
        List<RestClient> create(RestClient.Builder builder, List<HttpMessageConverter<?>> converters) {
            return List.of(builder.build(), RestClient.create(new RestTemplate(converters)));
        }
    }

    static class ConfiguredClient {
        RestClient create(HttpMessageConverter<?> json) {
            return RestClient.builder()
                    .configureMessageConverters(
                            converters -> converters.registerDefaults().withJsonConverter(json))
                    .build();
        }
    }
}
