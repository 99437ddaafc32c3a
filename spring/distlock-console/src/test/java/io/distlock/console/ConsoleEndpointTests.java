package io.distlock.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.predicate.RuntimeHintsPredicates;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.http.converter.ByteArrayHttpMessageConverter;
import org.springframework.http.converter.ResourceHttpMessageConverter;
import org.springframework.web.client.RestClient;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/** Through HTTP, as browsers ask. */
@Tag("slow")
class ConsoleEndpointTests {

    private static final RestClient HTTP = RestClient.builder()
            .defaultStatusHandler(status -> true, (request, response) -> {})
            .build();

    private static final String WITHOUT_SECURITY = "spring.autoconfigure.exclude="
            + String.join(
                    ",",
                    "org.springframework.boot.security.autoconfigure.web.servlet.ServletWebSecurityAutoConfiguration",
                    "org.springframework.boot.security.autoconfigure.web.servlet.SecurityFilterAutoConfiguration",
                    "org.springframework.boot.security.autoconfigure.actuate.web.servlet.ManagementWebSecurityAutoConfiguration",
                    "org.springframework.boot.security.autoconfigure.web.reactive.ReactiveWebSecurityAutoConfiguration",
                    "org.springframework.boot.security.autoconfigure.actuate.web.reactive.ReactiveManagementWebSecurityAutoConfiguration");

    @ParameterizedTest
    @EnumSource(names = {"SERVLET", "REACTIVE"})
    void pageFindsItsFilesAndTheOtherEndpoints(WebApplicationType type) {
        try (ConfigurableApplicationContext application = start(type, WITHOUT_SECURITY)) {
            URI page = base(application, "local.server.port").resolve("/actuator/distlock");

            assertThat(get(page).getHeaders().getContentType()).hasToString("text/html;charset=UTF-8");
            assertThat(get(page).getBody())
                    .contains("src=\"distlock/console.js\"", "href=\"distlock/console.css\"")
                    .doesNotContain("{folder}", "<style", "style=", "onclick");
            assertThat(get(page.resolve("distlock/console.js")).getHeaders().getContentType())
                    .hasToString("text/javascript;charset=UTF-8");
            assertThat(get(page.resolve("distlock/console.css")).getHeaders().getContentType())
                    .hasToString("text/css;charset=UTF-8");
            assertThat(get(page).getBody()).containsPattern(">distlock \\S+, commit \\w+<");
            assertThat(get(page.resolve("distlock/settings")).getBody())
                    .isEqualTo(
                            "{\"application\":\"orders\",\"endpoints\":{\"locks\":{\"path\":\"../locks\",\"canChange\":false}}}");
            assertThat(HTTP.post().uri(page).retrieve().toBodilessEntity().getStatusCode())
                    .isEqualTo(HttpStatus.NO_CONTENT);
        }
    }

    @Test
    void addressesFollowPathsAndPortOfTheManagement() {
        try (ConfigurableApplicationContext application = start(
                WebApplicationType.SERVLET,
                WITHOUT_SECURITY,
                "server.servlet.context-path=/shop",
                "management.server.port=0",
                "management.server.address=127.0.0.1",
                "management.server.base-path=/internal",
                "management.endpoints.web.base-path=/ops",
                "management.endpoints.web.path-mapping.distlock=look/at",
                "management.endpoints.web.path-mapping.locks=taken",
                "management.endpoint.locks.access=unrestricted")) {
            URI page = base(application, "local.management.port").resolve("/internal/ops/look/at");

            assertThat(get(page).getBody()).contains("src=\"at/console.js\"");
            URI settings = page.resolve("at/settings");
            assertThat(get(settings).getBody()).contains("{\"path\":\"../../taken\",\"canChange\":true}");
            assertThat(get(settings.resolve("../../taken")).getBody()).contains("nothing is locked");
        }
    }

    @Test
    void everyScriptIsServedAndKeptInANativeImage() throws IOException {
        RuntimeHints hints = new RuntimeHints();
        new ConsoleRuntimeHints().registerHints(hints, null);
        Resource[] scripts =
                new PathMatchingResourcePatternResolver().getResources("classpath*:io/distlock/console/*.js");

        try (ConfigurableApplicationContext application = start(WebApplicationType.SERVLET, WITHOUT_SECURITY)) {
            URI folder = base(application, "local.server.port").resolve("/actuator/distlock/");

            assertThat(scripts).extracting(Resource::getFilename).isNotEmpty().allSatisfy(name -> {
                assertThat(get(folder.resolve(name)).getHeaders().getContentType())
                        .hasToString("text/javascript;charset=UTF-8");
                assertThat(RuntimeHintsPredicates.resource().forResource("io/distlock/console/" + name))
                        .accepts(hints);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {ResourceHttpMessageConverter.class, ByteArrayHttpMessageConverter.class})
    void pageNeedsOnlyOneConverterForResourcesOrBytes(Class<?> removed) {
        try (ConfigurableApplicationContext application = start(WebApplicationType.SERVLET, WITHOUT_SECURITY)) {
            application
                    .getBean(RequestMappingHandlerAdapter.class)
                    .getMessageConverters()
                    .removeIf(removed::isInstance);
            URI page = base(application, "local.server.port").resolve("/actuator/distlock");

            assertThat(get(page).getBody()).contains("distlock/console.js");
            assertThat(get(page.resolve("distlock/console.js")).getStatusCode()).isEqualTo(HttpStatus.OK);
        }
    }

    @Test
    void nothingElseIsServed() {
        try (ConfigurableApplicationContext application = start(WebApplicationType.SERVLET, WITHOUT_SECURITY)) {
            URI folder = base(application, "local.server.port").resolve("/actuator/distlock/");

            assertThat(Stream.of("console.html", "package-info.class", "..%2Fconsole.js", "%2e%2e%2f%2e%2e%2fx.yml"))
                    .allMatch(name -> get(folder.resolve(name)).getStatusCode().is4xxClientError());
        }
    }

    @Test
    void tokenIsGivenWhereChangesNeedOne() {
        try (ConfigurableApplicationContext application = start(
                WebApplicationType.SERVLET, "spring.security.user.name=ada", "spring.security.user.password=test")) {
            URI page = base(application, "local.server.port").resolve("/actuator/distlock");
            RestClient ada = HTTP.mutate()
                    .defaultHeaders(headers -> headers.setBasicAuth("ada", "test"))
                    .build();

            assertThat(get(page).getStatusCode()).isEqualTo(HttpStatus.UNAUTHORIZED);
            ResponseEntity<String> settings =
                    ada.get().uri(page.resolve("distlock/settings")).retrieve().toEntity(String.class);
            Matcher csrf = Pattern.compile("\"csrf\":\\{\"header\":\"(.+?)\",\"token\":\"(.+?)\"}")
                    .matcher(settings.getBody());
            assertThat(csrf.find()).isTrue();
            assertThat(ada.post().uri(page).retrieve().toBodilessEntity().getStatusCode())
                    .isEqualTo(HttpStatus.UNAUTHORIZED);
            assertThat(ada.post()
                            .uri(page)
                            .header(csrf.group(1), csrf.group(2))
                            .header("Cookie", settings.getHeaders().getFirst("Set-Cookie"))
                            .retrieve()
                            .toBodilessEntity()
                            .getStatusCode())
                    .isEqualTo(HttpStatus.NO_CONTENT);
        }
    }

    private static ConfigurableApplicationContext start(WebApplicationType type, String... properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(type)
                .run(Stream.concat(
                                Stream.of(
                                        "server.port=0",
                                        "server.address=127.0.0.1",
                                        "spring.application.name=orders",
                                        "spring.main.banner-mode=off",
                                        "management.endpoints.web.exposure.include=distlock,locks"),
                                Stream.of(properties))
                        .map(property -> "--" + property)
                        .toArray(String[]::new));
    }

    private static URI base(ConfigurableApplicationContext application, String port) {
        return URI.create("http://localhost:" + application.getEnvironment().getProperty(port));
    }

    private static ResponseEntity<String> get(URI address) {
        return HTTP.get().uri(address).retrieve().toEntity(String.class);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Locks locks() {
            return new Locks();
        }
    }

    /** In place of the real one, which this module does not know. */
    @Endpoint(id = "locks", defaultAccess = Access.READ_ONLY)
    static class Locks {

        @ReadOperation
        String locks() {
            return "nothing is locked";
        }

        @DeleteOperation
        void release() {}
    }
}
