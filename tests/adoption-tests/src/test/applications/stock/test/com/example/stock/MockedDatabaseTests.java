package com.example.stock;

import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.web.client.RestTemplate;

/** A context without a database. */
@SpringBootTest(
        properties = {
            "spring.autoconfigure.exclude[0]=org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "spring.autoconfigure.exclude[1]=com.alibaba.druid.spring.boot4.autoconfigure.DruidDataSourceAutoConfigure"
        })
@MockitoBean(types = {StockMapper.class, RestTemplate.class})
class MockedDatabaseTests {

    @Test
    void recallsAKnownItem(@Autowired StockService service, @Autowired StockMapper stock) {
        when(stock.delete("book")).thenReturn(true);

        service.recall(List.of("book"));

        verify(stock).delete("book");
    }
}
