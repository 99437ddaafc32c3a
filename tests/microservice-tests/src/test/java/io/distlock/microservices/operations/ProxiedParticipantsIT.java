package io.distlock.microservices.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import feign.Feign;
import io.distlock.devservers.DatabaseServer;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.BranchId;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.tcc.DistributedTransactionTccAutoConfiguration;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.cloud.openfeign.support.SpringMvcContract;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** Participants whose beans are scoped proxies or the stubs of clients. */
@ExtendWith(OutputCaptureExtension.class)
class ProxiedParticipantsIT {

    private static DatabaseServer database;

    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class,
                    RefreshAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DistributedTransactionAutoConfiguration.class,
                    DistributedTransactionAdviceAutoConfiguration.class,
                    DistributedTransactionTccAutoConfiguration.class))
            .withUserConfiguration(Orders.class)
            .withBean(DataSource.class, database::dataSource)
            .withBean(Journal.class, () -> new Journal(steps))
            .withPropertyValues(
                    "distlock.initialize-schema=always",
                    "distlock.txn.http.enabled=true",
                    "distlock.txn.log.type=memory",
                    "distlock.txn.log.memory.allowed=true");

    @BeforeAll
    static void start() {
        database = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @ParameterizedTest
    @ValueSource(classes = {Refreshed.class, RefreshedByInterface.class, Prototype.class})
    void preparedBranchSurvivesARefresh(Class<?> participant, CapturedOutput output) {
        runner.withUserConfiguration(participant).run(context -> {
            Orders orders = context.getBean(Orders.class);
            Runnable reserve = () -> {
                context.getBean(Stock.class).reserve();
                refresh(context);
            };

            orders.place(reserve);
            assertThatThrownBy(() -> orders.place(() -> {
                        reserve.run();
                        throw new CancellationException();
                    }))
                    .isInstanceOf(CancellationException.class);
        });

        assertThat(steps).containsExactly("try", "confirm", "try", "cancel");
        assertThat(output).doesNotContain(TccProblem.STUB_PARTICIPANT.tag());
    }

    @Test
    void retriedTryKeepsOneBranchAfterARefresh() {
        runner.withUserConfiguration(Retried.class).run(context -> {
            refresh(context);

            context.getBean(Orders.class).place(context.getBean(Stock.class)::reserve);
        });

        assertThat(steps).containsExactly("try", "try", "confirm");
    }

    @Test
    void customParticipantSurvivesARefresh() {
        runner.withUserConfiguration(Custom.class)
                .run(context -> context.getBean(Orders.class).place(() -> {
                    var transaction = context.getBean(TransactionCoordinator.class)
                            .current()
                            .orElseThrow();
                    transaction.prepared(transaction.enlist("custom"));
                    refresh(context);
                }));

        assertThat(steps).containsExactly("commit");
    }

    @ParameterizedTest
    @CsvSource({"feign,true", "http,true", "feign,false"})
    void stubIsRejectedIfTransactionsSpanServices(String client, boolean propagates) {
        Stock stub = client.equals("feign")
                ? Feign.builder().contract(new SpringMvcContract()).target(Stock.class, "http://never-called.invalid")
                : HttpServiceProxyFactory.builderFor(RestClientAdapter.create(RestClient.create()))
                        .build()
                        .createClient(Stock.class);

        runner.withBean(Stock.class, () -> stub)
                .withPropertyValues("distlock.txn.http.enabled=" + propagates)
                .run(context -> {
                    if (propagates) {
                        assertThat(context).getFailure().hasStackTraceContaining(TccProblem.STUB_PARTICIPANT.tag());
                    } else {
                        assertThat(context).hasNotFailed();
                    }
                });
    }

    @Test
    void mockOfTheInterfacePasses() {
        runner.withBean(Stock.class, () -> Mockito.mock(Stock.class))
                .run(context -> assertThat(context).hasNotFailed());
    }

    private static void refresh(ApplicationContext context) {
        context.getBean(org.springframework.cloud.context.scope.refresh.RefreshScope.class)
                .refreshAll();
    }

    record Journal(List<String> steps) {}

    @EnableResilientMethods
    static class Orders {

        @DistributedTransaction
        public void place(Runnable work) {
            work.run();
        }
    }

    @TccParticipant("stock")
    public interface Stock {

        @Try
        @PostMapping("/reserve")
        @PostExchange("/reserve")
        void reserve();

        @Confirm
        @PostMapping("/ship")
        @PostExchange("/ship")
        void ship();

        @Cancel
        @PostMapping("/release")
        @PostExchange("/release")
        void release();
    }

    static class LocalStock implements Stock {

        @Autowired
        Journal journal;

        @Override
        public void reserve() {
            journal.steps().add("try");
        }

        @Override
        public void ship() {
            journal.steps().add("confirm");
        }

        @Override
        public void release() {
            journal.steps().add("cancel");
        }
    }

    @RefreshScope
    static class Refreshed extends LocalStock {}

    @RefreshScope(proxyMode = ScopedProxyMode.INTERFACES)
    static class RefreshedByInterface extends LocalStock {}

    @Scope("prototype")
    static class Prototype extends LocalStock {}

    @RefreshScope
    static class Retried extends LocalStock {

        @Override
        @Retryable(delay = 0)
        public void reserve() {
            super.reserve();
            if (journal.steps().size() == 1) {
                throw new IllegalStateException("busy");
            }
        }
    }

    @RefreshScope
    static class Custom implements TransactionParticipant {

        @Autowired
        Journal journal;

        @Override
        public String name() {
            return "custom";
        }

        @Override
        public Vote prepare(BranchId branch) {
            return Vote.PREPARED;
        }

        @Override
        public void commit(BranchId branch) {
            journal.steps().add("commit");
        }

        @Override
        public void rollback(BranchId branch) {}

        @Override
        public BranchStatus status(BranchId branch) {
            return BranchStatus.UNKNOWN;
        }

        @Override
        public List<InDoubtBranch> inDoubt(int limit) {
            return List.of();
        }
    }
}
