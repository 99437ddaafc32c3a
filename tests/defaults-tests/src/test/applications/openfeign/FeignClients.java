package example;

import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;

@Configuration
@EnableFeignClients
class FeignClients {

    @Bean
    StockClient feignCalls(StockApi api) {
        return (item, authorization) -> api.take(item.id(), item, authorization);
    }

    @FeignClient(name = "stock", url = "${stock.url}")
    interface StockApi {

        @PostMapping("/items/{id}")
        Receipt take(@PathVariable String id, @RequestBody Item item, @RequestHeader String authorization);
    }
}
