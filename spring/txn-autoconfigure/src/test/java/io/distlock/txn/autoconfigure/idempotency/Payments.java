package io.distlock.txn.autoconfigure.idempotency;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.distlock.txn.Idempotent;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Idempotent methods whose data or callers make a repeat differ from the first call. Each inserts a row. */
class Payments {

    record Webhook(String id, int amount, List<String> attempts) {}

    record Transfer(Shop.Command command) {}

    public static final class Payment {

        public @Nullable Long id;
    }

    public static final class Invoice {

        public long id;

        @JsonIgnore
        public List<String> lines = new ArrayList<>();

        @JsonIgnore
        public int amount;

        @Override
        public boolean equals(Object other) {
            return other instanceof Invoice invoice && invoice.id == id;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(id);
        }
    }

    private final JdbcTemplate jdbc;

    Payments(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Idempotent(name = "save", key = "#requestId")
    @Transactional
    public void save(String requestId, Payment payment) {
        payment.id = (long) insert();
    }

    @Idempotent(name = "invoice", key = "#requestId")
    @Transactional
    public Invoice invoice(String requestId) {
        Invoice invoice = new Invoice();
        invoice.id = insert();
        invoice.lines.add("book");
        invoice.amount = 1999;
        return invoice;
    }

    @Idempotent(name = "whole", key = "#event.id")
    @Transactional
    public int receiveWhole(Webhook event) {
        return insert();
    }

    @Idempotent(name = "part", key = "#event.id", compare = "#event.amount")
    @Transactional
    public int receive(Webhook event) {
        return insert();
    }

    @Idempotent(name = "optional", key = "#requestId", condition = "#requestId != null")
    @Transactional
    public int payWithOptionalKey(@Nullable String requestId) {
        return insert();
    }

    @Idempotent(name = "transfer", key = "#requestId")
    @Transactional
    public int transfer(String requestId, Transfer transfer) {
        return insert();
    }

    @Idempotent(name = "run", key = "#requestId", compare = "#requestId")
    @Transactional
    public int run(String requestId, Callable<?> work) throws Exception {
        int number = insert();
        work.call();
        return number;
    }

    @Idempotent(name = "listen", key = "#messageId", compare = "#messageId")
    @Transactional(rollbackFor = Exception.class)
    public void listen(String messageId, Callable<?> work) throws Exception {
        work.call();
        var unused = insert();
    }

    private int insert() {
        jdbc.update("INSERT INTO payment VALUES (1)");
        return Objects.requireNonNull(jdbc.queryForObject("SELECT count(*) FROM payment", Integer.class));
    }

    /** The same operation before and after a deployment that adds fields. */
    static class FirstVersion {

        record Order(String item, int discount) {}

        record Receipt(int number) {}

        record Key(String id, int shop) {}

        @Idempotent(name = "keyed", key = "#key")
        @Transactional
        public int pay(Key key) {
            return 1;
        }

        @Idempotent(name = "order", key = "#requestId")
        @Transactional
        public Receipt place(String requestId, Order order) {
            return new Receipt(1);
        }
    }

    static class SecondVersion {

        record ExtendedOrder(String item, int discount, boolean isGift, List<String> notes) {}

        record ExtendedReceipt(int number, long points) {}

        record ExtendedKey(String id, int shop, boolean isExpress) {}

        @Idempotent(name = "keyed", key = "#key")
        @Transactional
        public int pay(ExtendedKey key) {
            return 2;
        }

        @Idempotent(name = "order", key = "#requestId")
        @Transactional
        public ExtendedReceipt place(String requestId, ExtendedOrder order) {
            return new ExtendedReceipt(2, 10);
        }
    }
}
