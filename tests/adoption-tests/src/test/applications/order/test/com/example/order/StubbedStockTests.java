package com.example.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import feign.FeignException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** An HTTP stub as the neighbor, in a second context on the same database. Every table is emptied after each test. */
@SpringBootTest
@ActiveProfiles("test")
class StubbedStockTests {

    private static final List<String> requests = new CopyOnWriteArrayList<>();
    private static HttpServer stock;

    @Autowired
    private OrderService orders;

    @Autowired
    private Purchases purchases;

    @DynamicPropertySource
    static void startStub(DynamicPropertyRegistry properties) throws IOException {
        stock = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        stock.createContext("/", exchange -> {
            String request = exchange.getRequestURI().toString();
            requests.add(request);
            exchange.sendResponseHeaders(request.endsWith("book") ? 200 : 409, -1);
            exchange.close();
        });
        stock.start();
        properties.add(
                "spring.cloud.discovery.client.simple.instances.stock[0].uri",
                () -> "http://localhost:" + stock.getAddress().getPort());
    }

    @AfterAll
    static void stopStub() {
        stock.stop(0);
    }

    @AfterEach
    void reset(@Autowired JdbcTemplate jdbc) {
        requests.clear();
        jdbc.queryForList("SELECT table_name FROM information_schema.tables WHERE table_schema = 'PUBLIC'", String.class)
                .forEach(table -> jdbc.execute("TRUNCATE TABLE " + table));
    }

    @Test
    void storesTheOrder() {
        orders.place(1, List.of("book"));

        assertThat(purchases.count()).isOne();
        assertThat(requests).containsExactly("/deduct?item=book");
    }

    @Test
    void storesNothingIfAnItemIsSoldOut() {
        assertThatThrownBy(() -> orders.place(1, List.of("book", "pen"))).isInstanceOf(FeignException.Conflict.class);

        assertThat(purchases.count()).isZero();
        assertThat(requests).containsExactly("/deduct?item=book", "/deduct?item=pen");
    }
}
