package io.distlock.documentation.snippet;

import io.distlock.txn.autoconfigure.http.TargetAddresses;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;

@TestConfiguration(proxyBeanMethods = false)
class StockAddresses {

    @Bean
    TargetAddresses targetAddresses() {
        List<URI> stock = List.of(URI.create("http://stock-1:8082"), URI.create("http://stock-2:8082"));
        AtomicInteger next = new AtomicInteger();
        return (service, configured) ->
                service.equals("stock") ? stock.get(Math.floorMod(next.getAndIncrement(), stock.size())) : configured;
    }
}
