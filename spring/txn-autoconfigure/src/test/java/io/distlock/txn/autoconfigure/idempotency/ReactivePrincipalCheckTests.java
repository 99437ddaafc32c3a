package io.distlock.txn.autoconfigure.idempotency;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.Idempotent;
import java.security.Principal;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.security.autoconfigure.ReactiveUserDetailsServiceAutoConfiguration;
import org.springframework.boot.security.autoconfigure.web.reactive.ReactiveWebSecurityAutoConfiguration;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.security.core.annotation.AuthenticationPrincipal;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.service.annotation.PostExchange;

@Tag("slow")
@ExtendWith(OutputCaptureExtension.class)
class ReactivePrincipalCheckTests {

    private static final String TAG = IdempotencyProblem.WEBFLUX_PRINCIPAL.tag();
    private static final AutoConfigurations SECURITY = AutoConfigurations.of(
            ReactiveWebSecurityAutoConfiguration.class, ReactiveUserDetailsServiceAutoConfiguration.class);

    @ParameterizedTest
    @ValueSource(classes = {WithoutUser.class, WithPrefix.class, ImplementedExchange.class})
    void handlerWithoutItsUserWarnsAndIsNeverRejected(Class<?> handler, CapturedOutput output) {
        start(new ReactiveWebApplicationContextRunner().withConfiguration(SECURITY), handler);

        assertThat(output).containsOnlyOnce(TAG).contains("handler 'pay'");
    }

    @Test
    void methodsThatCanIdentifyTheirUserStaySilent(CapturedOutput output) {
        start(new ReactiveWebApplicationContextRunner().withConfiguration(SECURITY), Correct.class);

        assertThat(output).doesNotContain(TAG);
    }

    @Test
    void webFluxWithoutSecurityStaysSilent(CapturedOutput output) {
        start(new ReactiveWebApplicationContextRunner(), WithoutUser.class);

        assertThat(output).doesNotContain(TAG);
    }

    @Test
    void servletApplicationStaysSilent(CapturedOutput output) {
        start(new WebApplicationContextRunner().withConfiguration(SECURITY), WithoutUser.class);

        assertThat(output).doesNotContain(TAG);
    }

    private static void start(AbstractApplicationContextRunner<?, ?, ?> runner, Class<?> handler) {
        runner.withConfiguration(AutoConfigurations.of(
                        IdempotencyAutoConfiguration.class,
                        TransactionAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class))
                .withBean(
                        DataSource.class,
                        () -> new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"))
                .withBean(handler)
                .withPropertyValues("distlock.txn.idempotency.enabled=true", "distlock.diagnostics.reject=*")
                .run(context -> assertThat(context.getStartupFailure()).isNull());
    }

    @Transactional
    static class WithoutUser {

        @PostMapping("/payments")
        @Idempotent(name = "pay", key = "#id")
        public void pay(String id) {}
    }

    @Transactional
    static class WithPrefix {

        @PostMapping("/payments")
        @Idempotent(name = "pay", key = "'web:' + #id")
        public void pay(String id) {}
    }

    interface Exchange {

        @PostExchange("/payments")
        void pay(String id);
    }

    @Transactional
    static class ImplementedExchange implements Exchange {

        @Override
        @Idempotent(name = "pay", key = "#id")
        public void pay(String id) {}
    }

    @Transactional
    static class Correct {

        @PostMapping("/principal")
        @Idempotent(key = "#id")
        public void withPrincipal(String id, Principal user) {}

        @PostMapping("/user")
        @Idempotent(key = "#id")
        public void withUser(String id, @AuthenticationPrincipal String user) {}

        @PostMapping("/list")
        @Idempotent(key = "{#user, #id}")
        public void withList(String id, String user) {}

        @PostMapping("/text")
        @Idempotent(key = "#user + ':' + #id")
        public void withConcatenation(String id, String user) {}

        @Idempotent(key = "#id")
        public void listener(String id) {}
    }
}
