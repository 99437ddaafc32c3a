package io.distlock.microservices.calls;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockMode;
import io.distlock.lock.OnBusy;
import io.distlock.lock.ReleaseTime;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ibatis.annotations.Mapper;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.annotation.MapperScan;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.transaction.TransactionAwareCacheDecorator;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.mock.MockProducerFactory;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.util.Assert;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Ordinary handlers that know nothing about distributed transactions, apart from the TCC participants. */
@EnableAutoConfiguration
@MapperScan(basePackageClasses = StockService.class, annotationClass = Mapper.class)
@Import({
    RepeatedCallHandlers.class,
    SequenceHandlers.class,
    SequenceHandlers.Steps.class,
    StockService.Handlers.class,
    StockService.Queries.class,
    StockService.Reservations.class,
    StockService.JdbcReservations.class,
    StockService.JpaReservations.class
})
class StockService {

    /** Events and messages of all instances, in order, by SKU. */
    static final Map<String, List<String>> EFFECTS = new ConcurrentHashMap<>();

    static void note(String sku, String effect) {
        EFFECTS.computeIfAbsent(sku, key -> new CopyOnWriteArrayList<>()).add(effect);
    }

    /** Spring Kafka's real transaction synchronization, over Kafka's test producer. */
    @Bean
    KafkaTemplate<String, String> kafka() {
        return new KafkaTemplate<>(new MockProducerFactory<>(
                (transactional, id) -> {
                    MockProducer<String, String> producer =
                            new MockProducer<>(true, null, new StringSerializer(), new StringSerializer()) {
                                @Override
                                public void commitTransaction() {
                                    super.commitTransaction();
                                    history().forEach(message -> note(message.value(), "message"));
                                }
                            };
                    producer.initTransactions();
                    return producer;
                },
                "stock-"));
    }

    @Bean
    Cache cache() {
        return new TransactionAwareCacheDecorator(new ConcurrentMapCache("stock") {
            @Override
            public void put(Object sku, @Nullable Object value) {
                note(sku.toString(), "cached");
            }
        });
    }

    record Taken(String sku) {}

    @Entity(name = "item")
    static class Item {

        @Id
        String sku = "";

        int free;
    }

    @Mapper
    interface Items {

        @Select("SELECT free FROM item WHERE sku = #{sku}")
        int free(String sku);

        @Update("UPDATE item SET free = #{free} WHERE sku = #{sku}")
        void set(String sku, int free);
    }

    static class Queries {

        @PersistenceContext
        EntityManager entities;

        @Transactional(readOnly = true)
        public void preview(String sku) {
            entities.find(Item.class, sku).free -= 10;
            entities.createQuery("SELECT count(*) FROM item", Long.class).getSingleResult();
        }

        @Transactional
        public void take(String sku) {
            entities.find(Item.class, sku).free--;
        }

        @Transactional(isolation = Isolation.SERIALIZABLE)
        public void audit(String sku) {
            entities.refresh(entities.find(Item.class, sku));
        }

        public Item load(String sku) {
            return entities.find(Item.class, sku);
        }

        @Transactional
        public void takeLoaded(Item item, Runnable then) {
            Assert.state(entities.contains(item), "the entity is detached");
            item.free--;
            then.run();
        }

        @Transactional
        public void overdraw(String sku) {
            entities.find(Item.class, sku).free = -1;
        }
    }

    @TccParticipant("reservations")
    static class Reservations {

        @Autowired
        Items items;

        @Try
        public void reserve(String sku) {
            items.set(sku, items.free(sku) - 1);
        }

        @Confirm
        public void confirm(String sku) {}

        @Cancel
        public void cancel(String sku) {
            items.set(sku, items.free(sku) + 1);
        }
    }

    @TccParticipant("jdbc-reservations")
    static class JdbcReservations {

        @Autowired
        JdbcClient jdbc;

        @Try
        public void reserve(String sku) {
            jdbc.sql("UPDATE item SET free = free - 1 WHERE sku = ?").param(sku).update();
        }

        @Confirm
        public void confirm(String sku) {}

        @Cancel
        public void cancel(String sku) {
            jdbc.sql("UPDATE item SET free = free + 1 WHERE sku = ?").param(sku).update();
        }
    }

    @TccParticipant("jpa-reservations")
    static class JpaReservations {

        @PersistenceContext
        EntityManager entities;

        @Try
        public void reserve(String sku) {
            entities.find(Item.class, sku).free--;
        }

        @Confirm
        public void confirm(String sku) {}

        @Cancel
        public void cancel(String sku) {
            entities.find(Item.class, sku).free++;
        }
    }

    @RestController
    static class Handlers {

        @Autowired
        JdbcClient jdbc;

        @Autowired
        Items items;

        @Autowired
        Queries queries;

        @Autowired
        Reservations reservations;

        @Autowired
        JdbcReservations jdbcReservations;

        @Autowired
        JpaReservations jpaReservations;

        @Autowired
        Cache cache;

        @Autowired
        ApplicationEventPublisher events;

        @Autowired
        KafkaTemplate<String, String> kafka;

        @PostMapping("/jdbc")
        @Transactional
        public void jdbc(String sku, boolean fail) {
            jdbc.sql("UPDATE item SET free = free - 1 WHERE sku = ?").param(sku).update();
            announce(sku, fail);
        }

        @PostMapping("/jpa")
        @Transactional
        public void jpa(String sku, boolean fail) {
            queries.take(sku);
            announce(sku, fail);
        }

        @PostMapping("/mybatis")
        @DistributedLock(name = "stock", key = "#sku")
        @Transactional
        public void myBatis(String sku, boolean fail) {
            items.set(sku, items.free(sku) - 1);
            announce(sku, fail);
        }

        @PostMapping("/tcc")
        @DistributedLock(name = "stock", key = "#sku")
        @DistributedTransaction
        public void tcc(String sku, boolean fail) {
            reservations.reserve(sku);
            announce(sku, fail);
        }

        @PostMapping("/tcc-jdbc")
        @DistributedTransaction
        public void tccWithJdbc(String sku, boolean fail) {
            jdbcReservations.reserve(sku);
            announce(sku, fail);
        }

        @PostMapping("/tcc-jpa")
        @DistributedTransaction
        public void tccWithJpa(String sku, boolean fail) {
            jpaReservations.reserve(sku);
            announce(sku, fail);
        }

        @PostMapping("/tcc-per-unit")
        @DistributedTransaction
        public void tccPerUnit(String sku) {
            for (int unit = 0; unit < 100; unit++) {
                jdbcReservations.reserve(sku);
            }
        }

        /** Needs open-in-view. */
        @PostMapping("/load-then-take")
        public void loadThenTake(String sku, boolean fail) {
            queries.takeLoaded(queries.load(sku), () -> announce(sku, fail));
        }

        @PostMapping("/cache")
        @Transactional
        public void cache(String sku) {
            items.set(sku, 99);
            cache.put(sku, 99);
            events.publishEvent(new Taken(sku));
        }

        @PostMapping("/read")
        @Transactional(readOnly = true)
        public void read(String sku) {
            note(sku, "read " + items.free(sku));
        }

        @PostMapping("/no-database")
        @Transactional
        public void announce(String sku, boolean fail) {
            events.publishEvent(new Taken(sku));
            kafka.send("taken", sku).join();
            if (fail) {
                throw new ResponseStatusException(HttpStatus.CONFLICT);
            }
        }

        @PostMapping("/preview-then-take")
        public void previewThenTake(String sku) {
            queries.preview(sku);
            queries.take(sku);
        }

        @PostMapping("/take-then-preview")
        public void takeThenPreview(String sku) {
            queries.take(sku);
            queries.preview(sku);
        }

        @PostMapping("/overdraw")
        public void overdraw(String sku) {
            note(
                    sku,
                    String.valueOf(
                            catchThrowable(() -> queries.overdraw(sku)) instanceof DataIntegrityViolationException));
        }

        @PostMapping("/serializable")
        @Transactional(isolation = Isolation.SERIALIZABLE)
        public void serializable(String sku) {
            items.set(sku, 99);
            note(
                    sku,
                    "isolation "
                            + jdbc.sql("SELECT 1")
                                    .query((row, number) ->
                                            row.getStatement().getConnection().getTransactionIsolation())
                                    .single());
        }

        @PostMapping("/take-then-serializable")
        public void takeThenSerializable(String sku) {
            queries.take(sku);
            queries.audit(sku);
        }

        @PostMapping("/impatient")
        @Transactional(timeout = 1)
        public void impatient(String sku) {
            items.set(sku, 0);
        }

        @PostMapping("/locked")
        @DistributedLock(name = "stock", key = "#sku", waitTime = "1m")
        @Transactional
        public void locked(String sku) {
            items.set(sku, items.free(sku) - 1);
        }

        @PostMapping("/released-after-method")
        @DistributedLock(name = "stock", key = "#sku", release = ReleaseTime.AFTER_METHOD)
        @Transactional
        public void releasedAfterMethod(String sku) {
            items.set(sku, 99);
        }

        @PostMapping("/optimistic")
        @DistributedLock(name = "version", key = "#sku", mode = LockMode.OPTIMISTIC)
        @Transactional
        public void optimistic(String sku) {
            items.set(sku, items.free(sku) - 1);
        }

        @PostMapping("/skipping")
        @DistributedLock(name = "stock", key = "#sku", waitTime = "0s", onBusy = OnBusy.SKIP)
        @Transactional
        public void skipping(String sku) {
            items.set(sku, items.free(sku) - 1);
        }

        @PostMapping({"/invalid", "/also-invalid"})
        public void invalid() {
            throw new NoSuchElementException();
        }

        @ExceptionHandler(NoSuchElementException.class)
        public String errorCode() {
            return "E42";
        }

        @TransactionalEventListener
        public void committed(Taken event) {
            note(event.sku(), "committed");
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
        public void rolledBack(Taken event) {
            note(event.sku(), "rolled back");
        }
    }
}
