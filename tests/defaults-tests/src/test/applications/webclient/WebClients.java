package example;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.reactive.function.client.WebClient;

@Configuration
class WebClients {

    @Bean
    StockClient webClientCalls(WebClient.Builder builder, @Value("${stock.url}") String url) {
        WebClient client = builder.baseUrl(url).build();
        return (item, authorization) -> client.post()
                .uri("/items/{id}", item.id())
                .header("Authorization", authorization)
                .bodyValue(item)
                .retrieve()
                .bodyToMono(Receipt.class)
                .block();
    }
}
