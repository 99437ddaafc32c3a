package io.distlock.txn.test.bookshop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockManager;
import io.distlock.txn.test.AutoConfigureTestTransactions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.jdbc.test.autoconfigure.AutoConfigureTestDatabase;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.transaction.AfterTransaction;

/** JPA with joined connections, on the unpooled database that Spring Boot provides for tests. */
@Tag("slow")
@SpringBootTest
@ActiveProfiles("services")
@MockitoBean(types = LockManager.class)
@AutoConfigureTestDatabase
@AutoConfigureTestTransactions
class SingleServiceTests {

    @Autowired
    private BookService service;

    @Autowired
    private Books books;

    @AfterTransaction
    void nothingIsLeft() {
        assertThat(books.count()).isZero();
    }

    @Test
    void testAndApplicationSeeEachOthersChanges() {
        books.save(new Book("Emma", 3));

        assertThat(service.sell("Emma")).isEqualTo(2);

        assertThat(books.findAll()).extracting(Book::copies).containsExactly(2);
    }
}
