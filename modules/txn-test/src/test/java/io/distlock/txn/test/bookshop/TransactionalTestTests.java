package io.distlock.txn.test.bookshop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.transaction.AfterTransaction;
import org.springframework.transaction.annotation.Transactional;

/** A test that was written before the application listed services and annotated its method. */
@Tag("slow")
@SpringBootTest(
        properties = {
            "spring.application.name=bookshop",
            "spring.datasource.hikari.auto-commit=false",
            "spring.jpa.properties.hibernate.connection.provider_disables_autocommit=true",
            "distlock.txn.services=bookshop",
            "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more"
        })
@MockitoBean(types = LockManager.class)
@Transactional
class TransactionalTestTests {

    @Autowired
    private BookService service;

    @Autowired
    private Books books;

    @AfterTransaction
    void nothingIsLeft() {
        assertThat(books.count()).isZero();
    }

    @Test
    void annotatedMethodWorksInTheTransactionOfTheTest() {
        books.save(new Book("Emma", 3));

        assertThat(service.sell("Emma")).isEqualTo(2);
        assertThat(service.sell("Emma")).isEqualTo(1);

        assertThat(books.findAll()).extracting(Book::copies).containsExactly(1);
    }

    /** Hibernate obtains the test's connection only for the first statement. */
    @Test
    void annotatedMethodRunsTheFirstStatementOfTheTest() {
        service.add("Emma", 3);

        assertThat(books.findAll()).extracting(Book::copies).containsExactly(3);
    }
}
