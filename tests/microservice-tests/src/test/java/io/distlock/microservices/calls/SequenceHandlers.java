package io.distlock.microservices.calls;

import io.distlock.lock.DistributedLock;
import io.distlock.microservices.calls.StockService.Item;
import io.distlock.microservices.calls.StockService.Items;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.PersistenceContext;
import java.util.function.Supplier;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.server.ResponseStatusException;

/** Handlers without a transaction of their own, which run several transactional methods one after another. */
@RestController
class SequenceHandlers {

    @Autowired
    Steps steps;

    @Autowired
    JdbcClient jdbc;

    @Autowired
    Items items;

    @Autowired
    SqlSessionFactory sessions;

    @PersistenceContext
    EntityManager entities;

    @PostMapping("/take-then-mask")
    public void takeThenMask(String sku) {
        steps.write(() -> entities.find(Item.class, sku).free--);
        steps.read(() -> entities.find(Item.class, sku)).free = 0;
        steps.read(() ->
                entities.createQuery("SELECT count(*) FROM item", Long.class).getSingleResult());
    }

    @PostMapping("/read-then-lock")
    public void readThenLock(String sku) {
        steps.read(() -> entities.find(Item.class, sku));
        steps.write(() -> add(sku, 5));
        steps.write(() -> entities.find(Item.class, sku, LockModeType.PESSIMISTIC_WRITE).free -= 6);
    }

    @PostMapping("/read-twice")
    public void readTwice(String sku) {
        items.free(sku);
        steps.read(() -> items.free(sku));
        steps.write(() -> add(sku, -1));
        StockService.note(sku, "%d, %d".formatted(steps.read(() -> items.free(sku)), items.free(sku)));
    }

    @PostMapping("/batch-then-take")
    public void batchThenTake(String sku) {
        Items batch = new SqlSessionTemplate(sessions, ExecutorType.BATCH).getMapper(Items.class);
        int free = steps.read(() -> items.free(sku));
        steps.write(() -> {
            batch.set(sku, free + 5);
            return true;
        });
        steps.write(() -> add(sku, -6));
    }

    @PostMapping("/look-up-then-route")
    public void lookUpThenRoute(String sku) {
        RequestAttributes tenant = RequestContextHolder.getRequestAttributes();
        RequestContextHolder.resetRequestAttributes();
        try {
            steps.read(() -> jdbc.sql("SELECT 1").query().singleValue());
        } finally {
            RequestContextHolder.setRequestAttributes(tenant);
        }
        steps.write(() -> add(sku, -1));
    }

    @PostMapping("/without-transaction")
    public void withoutTransaction(String sku) {
        add(sku, -1);
    }

    @PostMapping("/change-without-transaction")
    public void changeWithoutTransaction(String sku) {
        entities.find(Item.class, sku).free--;
    }

    @PostMapping("/read-then-remove")
    public void readThenRemove(String sku) {
        entities.remove(steps.read(() -> entities.find(Item.class, sku)));
    }

    @PostMapping("/take-then-take-separately")
    public void takeThenTakeSeparately(String sku) {
        steps.write(() -> add(sku, -1));
        steps.separately(() -> add(sku, -1));
    }

    @PostMapping("/nested")
    @Transactional(propagation = Propagation.NESTED)
    public void nested(String sku) {
        add(sku, -1);
    }

    @PostMapping("/take-then-overdraw")
    public void takeThenOverdraw(String sku) {
        steps.write(() -> add(sku, -1));
        overdraw(sku);
    }

    @PostMapping("/overdraw-then-take")
    public void overdrawThenTake(String sku) {
        overdraw(sku);
        steps.write(() -> entities.find(Item.class, sku).free--);
    }

    @PostMapping("/not-found")
    @Transactional
    public void notFound(String sku) {
        entities.find(Item.class, sku, LockModeType.PESSIMISTIC_WRITE);
        throw new ResponseStatusException(HttpStatus.NOT_FOUND);
    }

    @PostMapping("/unavailable")
    public void unavailable(String sku) {
        throw new IllegalStateException("%d pieces are unavailable".formatted(items.free(sku)));
    }

    @PostMapping("/locked-without-transaction")
    public void lockedWithoutTransaction(String sku) {
        steps.locked(sku, () -> add(sku, -1));
        steps.locked(sku, () -> add(sku, -1));
    }

    private void overdraw(String sku) {
        try {
            steps.write(() -> add(sku, -10) + add(sku, -1000));
        } catch (DataAccessException e) {
            StockService.note(sku, e.getClass().getSimpleName());
        }
    }

    private int add(String sku, int units) {
        return jdbc.sql("UPDATE item SET free = free + ? WHERE sku = ?")
                .params(units, sku)
                .update();
    }

    static class Steps {

        @Transactional(readOnly = true)
        public <T> T read(Supplier<T> work) {
            return work.get();
        }

        @Transactional
        public <T> T write(Supplier<T> work) {
            return work.get();
        }

        @DistributedLock(name = "stock", key = "#sku")
        public <T> T locked(String sku, Supplier<T> work) {
            return work.get();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public <T> T separately(Supplier<T> work) {
            return work.get();
        }
    }
}
