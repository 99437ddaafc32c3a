package com.example.order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.verify;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@WebMvcTest
@MockitoBean(types = OrderService.class)
class OrderControllerTests {

    @Test
    void placesAnOrder(@Autowired MockMvcTester mvc, @Autowired OrderService orders) {
        assertThat(mvc.post().uri("/orders?id=1&items=book,pen")).hasStatusOk();

        verify(orders).place(1, List.of("book", "pen"));
    }
}
