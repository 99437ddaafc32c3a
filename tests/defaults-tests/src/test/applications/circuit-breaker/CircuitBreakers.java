package example;

import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class CircuitBreakers {

    @Bean
    StockClient circuitBreakerCalls(CircuitBreakerFactory<?, ?> breakers, StockClient restClientCalls) {
        return (item, authorization) -> breakers.create("stock").run(() -> {
            Receipt receipt = restClientCalls.take(item, authorization);
            receipt.facts().put("breaker.thread", Thread.currentThread().toString());
            return receipt;
        });
    }
}
