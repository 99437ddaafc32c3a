package io.distlock.samples.microservices.order;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.distlock.txn.test.AutoConfigureTestTransactions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.Commit;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** The real Feign clients call a stub, which returns 200 without a vote. */
@SpringBootTest
@AutoConfigureTestTransactions
class StubbedServicesTests {

    private static final List<String> requests = new CopyOnWriteArrayList<>();

    private static HttpServer stub;

    @BeforeAll
    static void startStub() throws IOException {
        stub = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        stub.createContext("/", exchange -> {
            requests.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        stub.start();
    }

    @AfterAll
    static void stopStub() {
        stub.stop(0);
    }

    @DynamicPropertySource
    static void addresses(DynamicPropertyRegistry properties) {
        for (String service : List.of("stock", "account")) {
            properties.add(
                    "spring.cloud.discovery.client.simple.instances.%s[0].uri".formatted(service),
                    () -> "http://localhost:" + stub.getAddress().getPort());
        }
    }

    @Test
    @Commit
    void orderCommitsWithoutVotes(@Autowired OrderService orders) {
        Order order = new Order(1, "alice", "book", 2, 30);

        orders.place(order);

        assertThat(requests).containsExactly("/deduct", "/debit");
        assertThat(orders.find(1)).contains(order);
    }
}
