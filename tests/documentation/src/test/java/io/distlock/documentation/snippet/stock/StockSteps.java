package io.distlock.documentation.snippet.stock;

import io.distlock.lock.DistributedLock;
import java.util.concurrent.locks.Lock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The versions of {@link StockController} that the guides show. Each nested class is one step. */
final class StockSteps {

    private static final Logger log = LoggerFactory.getLogger(StockSteps.class);

    private StockSteps() {}

    record Result(String code) {}

    record StockDeducted(String item) {}

    static class ErrorCode {

        private final StockService service;

        ErrorCode(StockService service) {
            this.service = service;
        }

        @PostMapping("/deduct")
        public Result deduct(@RequestParam String item, @RequestParam int quantity) {
            try {
                service.take(item, quantity);
                return new Result("OK");
            } catch (RuntimeException e) {
                return new Result("OUT_OF_STOCK"); // status 200
            }
        }
    }

    abstract static class Listener {

        private final ApplicationEventPublisher events;

        Listener(ApplicationEventPublisher events) {
            this.events = events;
        }

        abstract void take(String item, int quantity);

        @PostMapping("/deduct")
        @DistributedLock(name = "stock", key = "#item")
        @Transactional
        public void deduct(@RequestParam String item, @RequestParam int quantity) {
            take(item, quantity);
            events.publishEvent(new StockDeducted(item));
        }

        @TransactionalEventListener
        public void deducted(StockDeducted event) {
            log.info("Sold {}", event.item());
        }
    }

    static class OtherLock {

        private final LockRegistry<Lock> locks;
        private final StockService service;

        OtherLock(LockRegistry<Lock> locks, StockService service) {
            this.locks = locks;
            this.service = service;
        }

        @PostMapping("/deduct")
        public void deduct(@RequestParam String item, @RequestParam int quantity) {
            Lock lock = locks.obtain(item); // or redisson.getLock(item)
            lock.lock();
            try {
                service.take(item, quantity);
            } finally {
                lock.unlock(); // too early: the update is not committed yet
            }
        }
    }

    static class HeldLock {

        private final StockService service;

        HeldLock(StockService service) {
            this.service = service;
        }

        @PostMapping("/deduct")
        @DistributedLock(name = "stock", key = "#item")
        public void deduct(@RequestParam String item, @RequestParam int quantity) {
            service.take(item, quantity);
        }
    }
}
