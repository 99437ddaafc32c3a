package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.distlock.devservers.FreePorts;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.grpc.GrpcBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.http.reactive.HttpBranchWebFluxAutoConfiguration;
import io.distlock.txn.autoconfigure.http.servlet.HttpBranchServletAutoConfiguration;
import io.distlock.txn.autoconfigure.jdbc.DistributedTransactionJdbcAutoConfiguration;
import io.distlock.txn.transport.CommandSender;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.reactor.autoconfigure.ReactorAutoConfiguration;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;

@Tag("slow")
class LogServerCheckTests {

    @ParameterizedTest
    @CsvSource({
        "none, server.port=0, true",
        "none, distlock.txn.log.scope=shared, false",
        "none, distlock.txn.http.enabled=false, false",
        "none, spring.application.name=stock, false",
        "servlet, server.port=0, false",
        "servlet, server.port=-1, true",
        "reactive, server.port=0, false",
        "grpc, spring.grpc.server.enabled=true, false",
        "grpc, spring.grpc.server.enabled=false, true",
        "custom, server.port=0, false"
    })
    void reportsOnlyIfOtherServicesCannotQueryTheLog(String server, String setting, boolean reported) {
        runner(server)
                .withConfiguration(AutoConfigurations.of(
                        ReactorAutoConfiguration.class,
                        DistributedTransactionAutoConfiguration.class,
                        DistributedTransactionAdviceAutoConfiguration.class,
                        DistributedTransactionJdbcAutoConfiguration.class,
                        HttpBranchAutoConfiguration.class,
                        HttpBranchServletAutoConfiguration.class,
                        HttpBranchWebFluxAutoConfiguration.class,
                        GrpcBranchAutoConfiguration.class))
                .withBean(
                        DataSource.class, () -> JdbcConnectionPool.create("jdbc:h2:mem:" + UUID.randomUUID(), "sa", ""))
                .withPropertyValues(
                        "spring.application.name=order",
                        "distlock.txn.log.scope=service",
                        "distlock.txn.http.enabled=true",
                        "distlock.txn.http.secret=" + Pod.SECRET,
                        "distlock.txn.http.targets.stock.url=http://127.0.0.1:" + FreePorts.next())
                .withPropertyValues(setting, "distlock.diagnostics.reject=" + CallProblem.UNREACHABLE_LOG.id())
                .run(context -> {
                    if (reported) {
                        assertThat(context.getStartupFailure())
                                .hasStackTraceContaining(CallProblem.UNREACHABLE_LOG.tag());
                    } else {
                        assertThat(context.getStartupFailure()).isNull();
                    }
                });
    }

    private static AbstractApplicationContextRunner<?, ?, ?> runner(String server) {
        BindableService service = ServerServiceDefinition.builder("orders")::build;
        return switch (server) {
            case "servlet" -> new WebApplicationContextRunner();
            case "reactive" -> new ReactiveWebApplicationContextRunner();
            case "grpc" -> new ApplicationContextRunner().withBean(BindableService.class, () -> service);
            case "custom" ->
                new ApplicationContextRunner().withBean(CommandSender.class, () -> mock(CommandSender.class));
            default -> new ApplicationContextRunner();
        };
    }
}
