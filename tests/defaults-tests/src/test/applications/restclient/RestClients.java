package example;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.restclient.RestTemplateBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpEntity;
import org.springframework.http.HttpHeaders;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.registry.ImportHttpServices;

@Configuration
@ImportHttpServices(group = "stock", types = RestClients.StockExchange.class)
class RestClients {

    @Bean
    StockClient restClientCalls(RestClient.Builder builder, @Value("${stock.url}") String url) {
        RestClient client = builder.baseUrl(url).build();
        return (item, authorization) -> client.post()
                .uri("/items/{id}", item.id())
                .header("Authorization", authorization)
                .body(item)
                .retrieve()
                .body(Receipt.class);
    }

    @Bean
    StockClient restTemplateCalls(RestTemplateBuilder builder, @Value("${stock.url}") String url) {
        RestTemplate template = builder.build();
        return (item, authorization) -> {
            HttpHeaders headers = new HttpHeaders();
            headers.set("Authorization", authorization);
            return template.postForObject(url + "/items/{id}", new HttpEntity<>(item, headers), Receipt.class, item.id());
        };
    }

    @Bean
    StockClient httpExchangeCalls(StockExchange exchange) {
        return (item, authorization) -> exchange.take(item.id(), item, authorization);
    }

    interface StockExchange {

        @PostExchange("/items/{id}")
        Receipt take(@PathVariable String id, @RequestBody Item item, @RequestHeader String authorization);
    }
}
