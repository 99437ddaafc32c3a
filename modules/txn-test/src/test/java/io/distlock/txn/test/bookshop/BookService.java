package io.distlock.txn.test.bookshop;

import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import org.springframework.stereotype.Service;

@Service
class BookService {

    private final Books books;

    BookService(Books books) {
        this.books = books;
    }

    @DistributedTransaction
    public void add(String title, int copies) {
        books.saveAndFlush(new Book(title, copies));
    }

    /** Returns how many copies are left. */
    @DistributedLock(name = "book", key = "#title")
    @DistributedTransaction
    public int sell(String title) {
        Book book = books.findById(title).orElseThrow();
        book.take();
        return books.save(book).copies();
    }
}
