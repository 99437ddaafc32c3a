package com.example.stock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.requestTo;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withServerError;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;

import com.alibaba.druid.pool.DruidDataSource;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.jdbc.Sql;
import org.springframework.test.web.client.MockRestServiceServer;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.HttpServerErrorException;
import org.springframework.web.client.RestTemplate;

@SpringBootTest(properties = "spring.cloud.loadbalancer.enabled=false")
@Sql("/stock.sql")
class StockServiceTests {

    @Autowired
    private StockService service;

    @Autowired
    private StockMapper stock;

    private MockRestServiceServer orders;

    @BeforeEach
    void stubTheOrderService(@Autowired RestTemplate rest) {
        orders = MockRestServiceServer.createServer(rest);
    }

    @Test
    void recallCancelsOrders() {
        orders.expect(requestTo("http://order/cancellations?item=book")).andRespond(withSuccess());

        service.recall(List.of("book"));

        assertThat(stock.available()).isEmpty();
        orders.verify();
    }

    @Test
    void failedRecallKeepsTheItem() {
        orders.expect(requestTo("http://order/cancellations?item=book")).andRespond(withServerError());

        assertThatThrownBy(() -> service.recall(List.of("book"))).isInstanceOf(HttpServerErrorException.class);

        assertThat(stock.available()).containsExactly("book");
    }

    @Test
    @Transactional
    @Sql(statements = "INSERT INTO stock VALUES ('uncommitted', 1)")
    void recallSeesTheRowsOfTheTest() {
        orders.expect(requestTo("http://order/cancellations?item=uncommitted")).andRespond(withSuccess());
        assertThat(stock.available()).contains("uncommitted");

        service.recall(List.of("uncommitted"));

        assertThat(stock.available()).doesNotContain("uncommitted");
    }

    @Test
    void usesDruid(@Autowired DruidDataSource pool) {
        assertThat(pool.getConnectCount()).isPositive();
    }
}
