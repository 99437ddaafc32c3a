package io.distlock.microservices.pairs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.microservices.Cluster;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** A service and its client share an interface with TCC annotations, as they do with Seata. */
class SharedInterfaceIT {

    private final Cluster cluster = Cluster.joining("order", "stock");

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void clientIsRejectedBecauseEachConfirmWouldRunTwice() throws Exception {
        assertThatThrownBy(() -> cluster.start("order", Client.class))
                .hasStackTraceContaining(TccProblem.STUB_PARTICIPANT.tag());

        ApplicationContext stock = cluster.start("stock", Provider.class);
        ApplicationContext accepting =
                cluster.start("order", Client.class, "distlock.diagnostics.warn=tcc.stub-participant");
        accepting.getBean(TransactionCoordinator.class).execute(TransactionOptions.of("order"), () -> {
            accepting.getBean(Stock.class).reserve();
            return "placed";
        });

        Cluster.eventually(
                () -> assertThat(stock.getBean(LocalStock.class).steps()).containsExactly("try", "confirm", "confirm"));
    }

    @TccParticipant("stock")
    public interface Stock {

        @Try
        @PostExchange("/reserve")
        void reserve();

        @Confirm
        @PostExchange("/ship")
        void ship();

        @Cancel
        @PostExchange("/release")
        void release();
    }

    @RestController
    static class LocalStock implements Stock {

        private final List<String> steps = new CopyOnWriteArrayList<>();

        @Override
        public void reserve() {
            steps.add("try");
        }

        @Override
        public void ship() {
            steps.add("confirm");
        }

        @Override
        public void release() {
            steps.add("cancel");
        }

        List<String> steps() {
            return steps;
        }
    }

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    @Import(LocalStock.class)
    static class Provider {}

    @EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
    static class Client {

        @Bean
        @LoadBalanced
        RestClient.Builder services() {
            return RestClient.builder();
        }

        @Bean
        Stock stock(RestClient.Builder services) {
            return HttpServiceProxyFactory.builderFor(RestClientAdapter.create(
                            services.baseUrl("http://stock").build()))
                    .build()
                    .createClient(Stock.class);
        }
    }
}
