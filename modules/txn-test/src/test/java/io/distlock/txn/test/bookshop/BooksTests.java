package io.distlock.txn.test.bookshop;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;

@Tag("slow")
@DataJpaTest
class BooksTests {

    @Autowired
    private Books books;

    @Test
    void bookIsFound() {
        books.saveAndFlush(new Book("Emma", 3));

        assertThat(books.findById("Emma")).get().extracting(Book::copies).isEqualTo(3);
    }
}
