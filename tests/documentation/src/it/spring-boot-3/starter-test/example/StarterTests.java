package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class StarterTests {

    private static final String MESSAGE =
            "The distlock starters need the adapter distlock-spring-boot3 on Spring Boot 3.5.";

    @Test
    void startupFailureNamesTheAdapter(CapturedOutput output) {
        assertThatRuntimeException()
                .isThrownBy(() -> SpringApplication.run(Application.class))
                .withMessageStartingWith(MESSAGE)
                .withNoCause();

        assertThat(output)
                .contains("APPLICATION FAILED TO START", MESSAGE, "docs/develop/spring-boot-3.md")
                .doesNotContain("ClassNotFoundException", "NoClassDefFoundError");
    }

    @SpringBootApplication
    static class Application {}
}
