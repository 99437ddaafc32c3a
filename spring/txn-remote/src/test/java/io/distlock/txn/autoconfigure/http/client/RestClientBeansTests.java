package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.withoutBootClients;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.springframework.web.client.RestTemplate;

@SuppressWarnings("removal") // RestTemplate
class RestClientBeansTests {

    @AutoClose
    private final StubServer stock = StubServer.plain();

    /** {@code @MockitoBean} registers its mocks in this way, and tests verify that nothing has called them. */
    @Test
    void registeredSingletonIsLeftAlone() {
        RestTemplate template = new RestTemplate();

        withoutBootClients(stock)
                .withInitializer(context -> context.getBeanFactory().registerSingleton("template", template))
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(template.getInterceptors()).isEmpty();
        assertThat(template.getClientHttpRequestInitializers()).isEmpty();
    }
}
