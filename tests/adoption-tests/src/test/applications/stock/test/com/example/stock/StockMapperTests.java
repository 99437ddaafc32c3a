package com.example.stock;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.mybatis.spring.boot.test.autoconfigure.MybatisTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.jdbc.Sql;

@MybatisTest
class StockMapperTests {

    @Test
    @Sql("/stock.sql")
    void deductsOnlyWhatIsAvailable(@Autowired StockMapper stock) {
        assertThat(stock.deduct("book")).isTrue();
        assertThat(stock.deduct("book")).isFalse();
    }
}
