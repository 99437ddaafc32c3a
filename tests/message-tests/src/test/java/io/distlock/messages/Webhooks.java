package io.distlock.messages;

import org.springframework.core.env.Environment;
import org.springframework.web.client.RestClient;

/** The client of a {@link WebhookReceiver}. */
final class Webhooks {

    private final RestClient receiver;

    Webhooks(RestClient.Builder clients, Environment environment) {
        this.receiver = clients.baseUrl(
                        environment.resolveRequiredPlaceholders("${webhooks.url}/${spring.application.name}"))
                .build();
    }

    void post(String topic, String orderId) {
        receiver.post().uri("/{topic}/{order}", topic, orderId).retrieve().toBodilessEntity();
    }
}
