package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static org.assertj.core.api.Assertions.assertThat;

import feign.Client;
import feign.Feign;
import io.distlock.diagnostics.catalog.CallProblem;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;

@SuppressWarnings("removal") // RestTemplate
class ClientSetupCheckTests {

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @AutoClose
    private final Warnings warnings = new Warnings();

    private final ApplicationContextRunner application = calling(stock);

    @ParameterizedTest
    @ValueSource(
            classes = {
                RestTemplate.class,
                RestTemplateBuilder.class,
                RestClient.class,
                RestClient.Builder.class,
                WebClient.class,
                WebClient.Builder.class,
                Feign.Builder.class,
                Client.class
            })
    void injectedFactoryIsReportedWithoutCreatingItsClient(Class<?> type) {
        assertThat(warningsOf(withUnusedFactory(type).withBean("orders", FactoryUser.class)))
                .containsOnlyOnce(CallProblem.CLIENT_FACTORY.tag())
                .contains("'clients'", "[orders]");
    }

    @Test
    void factoryThatNoBeanInjectsIsNotReported() {
        assertThat(warningsOf(withUnusedFactory(RestTemplate.class))).isEmpty();
    }

    @Test
    void factoryOfAnotherTypeIsNotReported() {
        assertThat(warningsOf(withUnusedFactory(Runnable.class).withBean(FactoryUser.class)))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {BuiltFromBean.class, AlsoInjected.class, Republished.class})
    void factoryWhoseTemplatePropagatesIsNotReported(Class<?> beans) {
        application.withUserConfiguration(beans).withBean(FactoryUser.class).run(context -> {
            RestTemplate template =
                    (RestTemplate) context.getBean(FactoryUser.class).factory().getObject();

            assertThat(template.getInterceptors()).hasAtLeastOneElementOfType(BranchInterceptor.class);
            assertThat(warnings.text()).isEmpty();
        });
    }

    @Test
    void feignBuilderOfSentinelIsReported() {
        assertThat(warningsOf(application.withBean("feignSentinelBuilder", Feign.Builder.class, Feign::builder)))
                .containsOnlyOnce(CallProblem.SENTINEL_FALLBACK.tag())
                .contains("spring.cloud.openfeign.circuitbreaker.enabled", "writesTo");
    }

    @Test
    void propertyWithoutSentinelIsNotReported() {
        assertThat(warningsOf(application.withPropertyValues("feign.sentinel.enabled=true")))
                .isEmpty();
    }

    private ApplicationContextRunner withUnusedFactory(Class<?> type) {
        return application.withBean(
                "clients",
                Factory.class,
                () -> new Factory(type, () -> {
                    throw new AssertionError("The product was created");
                }));
    }

    private String warningsOf(ApplicationContextRunner runner) {
        runner.run(context -> assertThat(context).hasNotFailed());
        return warnings.text();
    }

    record Factory(Class<?> type, Supplier<Object> products) implements FactoryBean<Object> {

        @Override
        public Object getObject() {
            return products.get();
        }

        @Override
        public Class<?> getObjectType() {
            return type;
        }
    }

    record FactoryUser(Factory factory) {}

    record TemplateUser(RestTemplate template) {}

    static class BuiltFromBean {

        @Bean
        Factory clients(RestTemplateBuilder builder) {
            return new Factory(RestTemplate.class, builder::build);
        }
    }

    static class SharedTemplate {

        @Bean
        Factory clients() {
            RestTemplate template = new RestTemplate();
            return new Factory(RestTemplate.class, () -> template);
        }
    }

    static class AlsoInjected extends SharedTemplate {

        @Bean
        TemplateUser payments(RestTemplate template) {
            return new TemplateUser(template);
        }
    }

    static class Republished extends SharedTemplate {

        @Bean
        RestTemplate template(Factory factory) {
            return (RestTemplate) factory.getObject();
        }
    }
}
