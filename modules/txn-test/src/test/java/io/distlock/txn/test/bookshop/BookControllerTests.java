package io.distlock.txn.test.bookshop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;

import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.http.HttpStatus;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@Tag("slow")
@WebMvcTest(properties = "spring.mvc.problemdetails.enabled=true")
class BookControllerTests {

    @Autowired
    private MockMvcTester mvc;

    @MockitoBean
    private BookService service;

    @MockitoBean
    private LockManager locks;

    @Test
    void bookIsSold() {
        given(service.sell("Emma")).willReturn(2);

        assertThat(mvc.post().uri("/books/Emma/sales")).hasStatusOk().hasBodyTextEqualTo("2");
    }

    @Test
    void busyLockHasTheStatusThatItHasInTheApplication() {
        given(service.sell("Emma")).willThrow(new LockNotAcquiredException("busy"));

        assertThat(mvc.post().uri("/books/Emma/sales")).hasStatus(HttpStatus.LOCKED);
    }

    @Test
    void lockManagerIsAMock() {
        given(locks.tryAcquire(any())).willReturn(Optional.empty());

        assertThat(mvc.get().uri("/books/Emma/busy")).hasStatusOk().hasBodyTextEqualTo("true");
    }
}
