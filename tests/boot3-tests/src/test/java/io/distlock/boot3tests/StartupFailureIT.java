package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSerializeAs;
import io.distlock.devservers.TestTimeout;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.integration.support.locks.LockRegistry;

/** Features that need Spring Boot 4 stop the application. */
class StartupFailureIT {

    private static final String[] SERVICE = {
        "spring.main.web-application-type=none",
        "distlock.consensus.enabled=false",
        "distlock.txn.services=shop",
        "distlock.txn.secret=" + Resources.SECRET
    };

    @Test
    void jtaIsRejected() {
        assertThatThrownBy(() -> new SpringApplicationBuilder(Application.class)
                        .properties(SERVICE)
                        .run("--spring.application.name=shop", "--distlock.txn.xa.enabled=true"))
                .hasMessageContaining("JTA mode (distlock.txn.xa.enabled) is not supported on Spring Boot 3.5");
    }

    @Test
    void oldJacksonIsRejected() {
        assertThatThrownBy(() -> new SpringApplicationBuilder(Application.class)
                        .resourceLoader(new DefaultResourceLoader(new FilteredClassLoader(JsonSerializeAs.class)))
                        .properties(SERVICE)
                        .run("--spring.application.name=shop"))
                .hasMessageContaining("jackson-annotations 2.21")
                .extracting("action")
                .asString()
                .contains("com.fasterxml.jackson.core:jackson-annotations:2.21");
    }

    @Test
    void grpcIsRejected() throws Exception {
        List<Path> path = ClassPaths.with(
                ClassPaths.with(ClassPaths.boot3(), Stream.of(ClassPaths.TESTS)),
                ClassPaths.boot4().stream()
                        .filter(jar -> jar.getFileName().toString().contains("grpc")));

        try (ServiceProcess service = ServiceProcess.launch("shop", Application.class.getName(), path, SERVICE)) {
            assertThat(service.process().onExit()).succeedsWithin(TestTimeout.LIMIT);
            assertThat(service.output())
                    .contains("APPLICATION FAILED TO START", "gRPC are not supported on Spring Boot 3.5");
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void injectedLockRegistryIsExplained(CapturedOutput output) {
        assertThatThrownBy(() -> new SpringApplicationBuilder(RegistryUser.class)
                        .web(WebApplicationType.NONE)
                        .run())
                .hasMessageContaining("LockRegistry");

        assertThat(output).contains("APPLICATION FAILED TO START", "no LockRegistry bean for Spring Integration 6");
    }

    @EnableAutoConfiguration
    static class Application {

        public static void main(String[] arguments) {
            SpringApplication.run(Application.class, arguments).close();
        }
    }

    static class RegistryUser {

        final LockRegistry registry;

        RegistryUser(LockRegistry registry) {
            this.registry = registry;
        }
    }
}
