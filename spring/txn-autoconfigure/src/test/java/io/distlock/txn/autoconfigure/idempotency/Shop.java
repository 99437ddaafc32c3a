package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.txn.Idempotent;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PreUpdate;
import jakarta.persistence.Table;
import java.io.IOException;
import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ibatis.annotations.Insert;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.security.core.annotation.AuthenticationPrincipal;
import org.springframework.transaction.annotation.Transactional;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.util.StdConverter;

/** Idempotent methods that insert a row, and then run the action of the test. */
class Shop {

    record Order(String item, int quantity) {}

    record Receipt(int number, String item) {}

    sealed interface Command {}

    record Deposit(int amount) implements Command {}

    record Withdrawal(int amount) implements Command {}

    record Cards(
            @JsonSerialize(converter = Mask.class) String main,
            @JsonSerialize(contentConverter = Mask.class) List<String> others) {}

    static final class Mask extends StdConverter<String, String> {

        @Override
        public String convert(String value) {
            return "****";
        }
    }

    interface Orders {

        @Insert("INSERT INTO placed VALUES (#{item})")
        void insert(String item);
    }

    @Entity(name = "Counter")
    @Table(name = "counter")
    public static class Counter {

        @Id
        public int id;

        public int hits;
        public int updates;

        @PreUpdate
        void updated() {
            updates++;
        }
    }

    private final AtomicInteger runs = new AtomicInteger();
    private final JdbcTemplate jdbc;
    private final Orders mapper;
    private final ObjectProvider<EntityManager> entities;
    private volatile Callable<?> action = () -> "nothing";

    Shop(JdbcTemplate jdbc, Orders mapper, ObjectProvider<EntityManager> entities) {
        this.jdbc = jdbc;
        this.mapper = mapper;
        this.entities = entities;
    }

    public void setAction(Callable<?> action) {
        this.action = action;
    }

    public int runs() {
        return runs.get();
    }

    @Idempotent(name = "place", key = "#requestId")
    @Transactional(noRollbackFor = IllegalArgumentException.class)
    public Receipt place(@Nullable String requestId, Order order) throws Exception {
        jdbc.update("INSERT INTO placed VALUES (?)", order.item().substring(0, 3));
        int number = runs.incrementAndGet();
        action.call();
        return new Receipt(number, order.item());
    }

    @Idempotent(key = "{#tenant, #requestId}")
    @Transactional
    public void placeWithMyBatis(String requestId) {
        mapper.insert(requestId);
    }

    @Idempotent(key = "#requestId")
    @Transactional
    public @Nullable List<Receipt> list(String requestId, boolean isNull) {
        int number = runs.incrementAndGet();
        return isNull ? null : List.of(new Receipt(number, "tea"));
    }

    @Idempotent(key = "#requestId")
    @Transactional
    public Counter hit(String requestId) {
        Counter counter = entities.getObject().find(Counter.class, 1);
        counter.hits++;
        return counter;
    }

    @Idempotent(key = "#tenant + ':' + #headers['id'] + (#headers['suffix'] ?: '')")
    @Transactional
    public void placeWithJoinedKey(Map<String, String> headers) {
        mapper.insert("tea");
    }

    @Idempotent(key = "#requestId")
    @Transactional
    public int handle(String requestId, Command command) {
        return runs.incrementAndGet();
    }

    @Idempotent(key = "#requestId")
    @Transactional
    public int runFor(String requestId, Principal user) {
        return runs.incrementAndGet();
    }

    @Idempotent(key = "#key.trim()")
    @Transactional
    public void runTrimmed(@Nullable String key) {}

    @Idempotent(key = "#key")
    @Transactional
    public int runWith(Object key, Object argument) {
        return runs.incrementAndGet();
    }

    @Idempotent(key = "#requestId")
    @Transactional
    public int handleAll(String requestId, List<Command> commands) {
        return runs.incrementAndGet();
    }

    @Idempotent(key = "#requestId")
    @Transactional
    public int runAs(String requestId, @AuthenticationPrincipal Object user) {
        return runs.incrementAndGet();
    }

    @Idempotent(key = "#requestId")
    @Transactional
    public int invite(String requestId, Principal host, Principal guest) {
        return runs.incrementAndGet();
    }

    @Idempotent(key = "{#tenant, 'order-' + #id}")
    @Transactional
    public int runWithJoinedPart(@Nullable Object id) {
        return runs.incrementAndGet();
    }

    static Callable<?> failingChecked() {
        return () -> {
            throw new IOException("declined");
        };
    }
}
