package example;

import jakarta.servlet.http.HttpServletRequest;
import java.util.Map;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

@RestController
class Routes {

    private final Orders orders;
    private final Stock stock;

    Routes(Orders orders, Stock stock) {
        this.orders = orders;
        this.stock = stock;
    }

    @PostMapping("/orders/{client}/{id}")
    Receipt place(@PathVariable String client, @PathVariable String id, @RequestHeader String authorization) {
        return id.endsWith("plain")
                ? orders.placeWithoutTransaction(client, id, authorization)
                : orders.place(client, id, authorization);
    }

    @PostMapping("/items/{id}")
    Receipt take(@RequestBody Item item, HttpServletRequest request) {
        return stock.take(item, Map.of(
                "protocol", request.getProtocol(),
                "client", String.valueOf(request.getHeader("User-Agent")),
                "via", String.valueOf(request.getHeader("Via")),
                "user", String.valueOf(request.getRemoteUser())));
    }
}
