package io.distlock.lock.autoconfigure.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.FakeLockStore;
import io.distlock.spring.health.ChecksContributor;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.http.converter.HttpMessageConverters;
import org.springframework.http.converter.json.GsonHttpMessageConverter;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Both Jackson and Gson are on the class path. */
class HealthTimesTests {

    private static final String ISO_TIME = "2030-01-02T03:04:00.120Z";

    private final WebApplicationContextRunner mvc =
            new WebApplicationContextRunner().withConfiguration(AutoConfigurations.of(WebMvcAutoConfiguration.class));
    private final ReactiveWebApplicationContextRunner webFlux = new ReactiveWebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(WebFluxAutoConfiguration.class));

    @Test
    void timesAreInstantsUnlessGsonWritesResponses() {
        List.of(new ApplicationContextRunner(), mvc, webFlux)
                .forEach(runner -> assertTimes(runner, Instant.parse(ISO_TIME)));
    }

    @Test
    void timesAreTextForAGsonConverter() {
        assertTimes(mvc.withBean(GsonConverter.class, new Gson()), ISO_TIME);
    }

    @Test
    void gsonIsFoundWithLazyInitialization() {
        var lazy = mvc.withInitializer(
                context -> context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()));

        assertTimes(lazy.withBean(GsonConverter.class, new Gson()), ISO_TIME);
    }

    @Test
    void gsonWithAnAdapterKeepsItsFormat() {
        JsonSerializer<Instant> millis = (time, type, context) -> new JsonPrimitive(time.toEpochMilli());
        Gson gson = new GsonBuilder().registerTypeAdapter(Instant.class, millis).create();

        assertTimes(mvc.withBean(GsonConverter.class, gson), Instant.parse(ISO_TIME));
    }

    private static void assertTimes(AbstractApplicationContextRunner<?, ?, ?> runner, Object expected) {
        RenewalLog renewals = new RenewalLog(Clock.fixed(Instant.parse(ISO_TIME), ZoneOffset.UTC));
        renewals.listener("vault").orElseThrow().onRenewed(LockKey.of("job"));
        renewals.listener("vault").orElseThrow().onRenewalFailed(LockKey.of("job"), new IllegalStateException());

        runner.withConfiguration(AutoConfigurations.of(
                        DistlockAutoConfiguration.class, DistlockHealthContributorAutoConfiguration.class))
                .withBean("vault", FakeLockStore.class)
                .withBean(RenewalLog.class, () -> renewals)
                .run(context -> {
                    context.getBean(LockManager.class).run(LockRequest.of("job"), () -> {});
                    var indicator = (HealthIndicator)
                            context.getBean(ChecksContributor.class).getContributor("vault");

                    assertThat(indicator.health().getDetails())
                            .containsEntry("lastRenewal", expected)
                            .containsEntry("lastRenewalFailure", expected);
                });
    }

    record GsonConverter(Gson gson) implements WebMvcConfigurer {

        @Override
        public void configureMessageConverters(HttpMessageConverters.ServerBuilder builder) {
            builder.withJsonConverter(new GsonHttpMessageConverter(gson));
        }
    }
}
