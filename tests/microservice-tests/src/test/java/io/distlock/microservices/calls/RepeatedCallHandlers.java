package io.distlock.microservices.calls;

import io.distlock.microservices.Cluster;
import java.net.URI;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** A handler whose path differs for each item, and one that calls the order service back. */
@RestController
class RepeatedCallHandlers {

    @Autowired
    JdbcClient jdbc;

    @Autowired
    ObjectProvider<RestClient.Builder> clients;

    @PostMapping("/items/{id}")
    @Transactional
    public void take(@PathVariable String id) {
        jdbc.sql("UPDATE item SET free = free - 1 WHERE sku = ?").param(id).update();
    }

    @PostMapping("/call-back")
    public void callBack(String sku) {
        URI order = Cluster.address(AloneAndAsBranchContract.order);
        ClientHttpRequestFactory http = new SimpleClientHttpRequestFactory();
        clients.getObject()
                .requestFactory((uri, method) ->
                        http.createRequest(order.resolve(uri.getRawPath() + "?" + uri.getRawQuery()), method))
                .build()
                .post()
                .uri("http://order/pay?sku={sku}", sku)
                .retrieve()
                .toBodilessEntity();
    }
}
