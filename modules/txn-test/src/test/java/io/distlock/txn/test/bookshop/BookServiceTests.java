package io.distlock.txn.test.bookshop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;

import io.distlock.lock.LockManager;
import io.distlock.lock.LockNotAcquiredException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/** The whole application with a mock in the place of its locks. */
@Tag("slow")
@SpringBootTest
class BookServiceTests {

    @Autowired
    private BookService service;

    @Autowired
    private Books books;

    @MockitoBean
    private LockManager locks;

    @BeforeEach
    void fillShelf() {
        books.save(new Book("Emma", 3));
    }

    @Test
    void methodWithALockRuns() {
        assertThat(service.sell("Emma")).isEqualTo(2);
    }

    @Test
    void methodWithALockThatTheMockRefusesDoesNot() {
        given(locks.acquire(any())).willThrow(new LockNotAcquiredException("busy"));

        assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> service.sell("Emma"));

        assertThat(books.findById("Emma")).get().extracting(Book::copies).isEqualTo(3);
    }
}
