package io.distlock.neighbours;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.client.RestClient;

/** Jersey in place of Spring MVC: the endpoints and the console answer as there. */
@Tag("slow")
class JerseyTests {

    @Test
    void endpointsAndConsoleAnswer() {
        try (ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class)
                .run(
                        "--server.port=0",
                        "--server.address=127.0.0.1",
                        "--spring.main.banner-mode=off",
                        "--spring.autoconfigure.exclude=org.redisson.spring.starter.RedissonAutoConfigurationV4",
                        "--distlock.store=memory",
                        "--distlock.txn.log.type=memory",
                        "--distlock.txn.log.memory.allowed=true",
                        "--management.endpoints.web.exposure.include=locks,transactions,consensus,distlock")) {
            RestClient http = RestClient.create(
                    "http://localhost:" + application.getEnvironment().getProperty("local.server.port") + "/actuator");
            LockRequest request = LockRequest.of("file", "etc/hosts");

            try (LockHandle lock = application.getBean(LockManager.class).acquire(request)) {
                assertThat(get(http, "/locks"))
                        .contains("\"key\":\"etc%2Fhosts\"", "\"leaseLeft\":\"PT", "\"readOnly\":\"DELETE needs ");
                assertThat(get(http, "/locks?scope=cluster&limit=1")).contains("\"state\":\"held\"");
                assertThat(get(http, "/locks/file/etc/hosts")).contains("\"token\":" + lock.fencingToken());
            }
            assertThat(get(http, "/transactions")).contains("\"transactions\":[]", "\"readOnly\":\"POST needs ");
            assertThat(get(http, "/consensus")).contains("\"nodes\":[]");
            assertThat(get(http, "/distlock")).contains("src=\"distlock/console.js\"");
            assertThat(get(http, "/distlock/console.js")).contains("fetch(");
            assertThat(get(http, "/distlock/settings")).contains("{\"path\":\"../locks\",\"canChange\":false}");
        }
    }

    private static String get(RestClient http, String path) {
        return http.get().uri(path).retrieve().body(String.class);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}
}
