package example;

import java.util.Map;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

@RestController
class Routes {

    private final Orders orders;
    private final Stock stock;

    Routes(Orders orders, Stock stock) {
        this.orders = orders;
        this.stock = stock;
    }

    @PostMapping("/orders/{client}/{id}")
    Mono<Receipt> place(@PathVariable String client, @PathVariable String id, @RequestHeader String authorization) {
        return Mono.fromCallable(() -> id.endsWith("plain")
                        ? orders.placeWithoutTransaction(client, id, authorization)
                        : orders.place(client, id, authorization))
                .subscribeOn(Schedulers.boundedElastic());
    }

    @PostMapping("/items/{id}")
    Receipt take(@RequestBody Item item, @RequestHeader("User-Agent") String client) {
        return stock.take(item, Map.of("client", client));
    }
}
