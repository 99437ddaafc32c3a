package io.distlock.samples.tour;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP API. It needs no exception handler, because {@code application.yml} enables problem details. */
@RestController
class TourController {

    private static final Logger log = LoggerFactory.getLogger(TourController.class);

    private final CounterService counters;
    private final OrderService orders;
    private final Ledger stock;
    private final Ledger accounts;

    TourController(CounterService counters, OrderService orders, Ledger stock, Ledger accounts) {
        this.counters = counters;
        this.orders = orders;
        this.stock = stock;
        this.accounts = accounts;
    }

    @PostMapping("/pages/{page}/views")
    long view(@PathVariable String page) {
        return counters.view(page);
    }

    @PostMapping("/pages/{page}/likes")
    long like(@PathVariable String page) {
        return counters.like(page);
    }

    @PostMapping("/shops/{shop}/invoices")
    long nextInvoiceNumber(@PathVariable String shop) {
        return counters.nextInvoiceNumber(shop);
    }

    @PostMapping("/stock/{item}")
    long restock(@PathVariable String item, @RequestParam int quantity) {
        return stock.deposit(item, requirePositive(quantity));
    }

    @PostMapping("/accounts/{customer}")
    long deposit(@PathVariable String customer, @RequestParam int amount) {
        return accounts.deposit(customer, requirePositive(amount));
    }

    @PostMapping("/orders")
    Remaining place(@RequestBody Order order) {
        try {
            placeOrExplain(order);
        } catch (DataAccessException rolledBack) { // a 503 invites a retry, which is safe only here
            log.warn("An order was rolled back, because Redis has failed", rolledBack);
            throw new ResponseStatusException(
                    HttpStatus.SERVICE_UNAVAILABLE, "The order was not placed, because Redis has failed", rolledBack);
        }
        return new Remaining(stock.balance(order.item()), accounts.balance(order.customer()));
    }

    private void placeOrExplain(Order order) {
        try {
            orders.place(order);
        } catch (UnexpectedRollbackException rolledBack) {
            requireBalance(stock, order.item(), order.quantity());
            requireBalance(accounts, order.customer(), order.total());
            throw rolledBack;
        }
    }

    /** Explains a veto that a retry would meet again. */
    private static void requireBalance(Ledger ledger, String entry, long amount) {
        long balance = ledger.balance(entry);
        if (balance < amount) {
            throw new ResponseStatusException(
                    HttpStatus.UNPROCESSABLE_CONTENT,
                    "The order needs %d of '%s' in %s, which has %d".formatted(amount, entry, ledger.name(), balance));
        }
    }

    private static int requirePositive(int value) {
        if (value < 1) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "The number must be positive");
        }
        return value;
    }

    record Remaining(long stock, long balance) {}
}
