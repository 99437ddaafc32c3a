package io.distlock.txn.autoconfigure.http.client;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.http.HttpBranchAutoConfiguration;
import io.distlock.txn.autoconfigure.http.reactive.HttpBranchWebClientAutoConfiguration;
import io.distlock.txn.autoconfigure.http.reactive.HttpBranchWebClientBeansAutoConfiguration;
import java.util.concurrent.Executors;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.HttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.imperative.ImperativeHttpClientAutoConfiguration;
import org.springframework.boot.http.client.autoconfigure.reactive.ReactiveHttpClientAutoConfiguration;
import org.springframework.boot.reactor.autoconfigure.ReactorAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestClientAutoConfiguration;
import org.springframework.boot.restclient.autoconfigure.RestTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.webclient.autoconfigure.WebClientAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** An application with Spring Boot's clients, whose only target is a {@link StubServer}. */
final class ClientApplication {

    /** Outlasts every test, so that only the timeout under test can end a call. */
    static final TransactionOptions ORDER = TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT);

    private ClientApplication() {}

    @SuppressWarnings("removal") // RestTemplate
    static ApplicationContextRunner calling(StubServer stock) {
        return withoutBootClients(stock)
                .withConfiguration(AutoConfigurations.of(
                        SslAutoConfiguration.class,
                        HttpClientAutoConfiguration.class,
                        ImperativeHttpClientAutoConfiguration.class,
                        ReactiveHttpClientAutoConfiguration.class,
                        RestClientAutoConfiguration.class,
                        RestTemplateAutoConfiguration.class,
                        WebClientAutoConfiguration.class,
                        HttpBranchClientAutoConfiguration.class,
                        HttpBranchWebClientAutoConfiguration.class));
    }

    static ApplicationContextRunner withoutBootClients(StubServer stock) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistributedTransactionAutoConfiguration.class,
                        DistributedTransactionAdviceAutoConfiguration.class,
                        ReactorAutoConfiguration.class,
                        HttpBranchAutoConfiguration.class,
                        HttpBranchClientBeansAutoConfiguration.class,
                        HttpBranchWebClientBeansAutoConfiguration.class))
                .withPropertyValues(
                        "spring.application.name=order",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true",
                        "distlock.txn.completion-timeout=1ms",
                        "distlock.txn.shutdown-timeout=1ms",
                        "distlock.txn.http.enabled=true",
                        "distlock.txn.http.secret=0123456789abcdef0123456789abcdef",
                        "distlock.txn.http.targets.stock.connect-timeout=2m",
                        "distlock.txn.http.targets.stock.url=" + stock.url());
    }

    /** Returns what the work throws, or else the transaction, which rolls back after a call to the stub. */
    static Throwable inTransaction(ApplicationContext context, Runnable work) {
        return inTransaction(context, ORDER, work);
    }

    static Throwable inTransaction(ApplicationContext context, TransactionOptions options, Runnable work) {
        return catchThrowable(
                () -> context.getBean(TransactionCoordinator.class).execute(options, Executors.callable(work)));
    }

    /** The clients from Spring Boot's builders. */
    enum Client {
        REST_CLIENT,
        WEB_CLIENT;

        /** Builds the client first, so that a short timeout covers only the request. */
        Runnable post(ApplicationContext context, String url) {
            if (this == REST_CLIENT) {
                RestClient client = context.getBean(RestClient.Builder.class).build();
                return () -> client.post().uri(url).retrieve().body(String.class);
            }
            WebClient client = context.getBean(WebClient.Builder.class).build();
            return () ->
                    client.post().uri(url).retrieve().bodyToMono(String.class).block();
        }
    }
}
