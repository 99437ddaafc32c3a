package io.distlock.documentation.snippet.stock;

import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The handlers of the stock service that the guide shows. */
final class StockSteps {

    private StockSteps() {}

    static class Mandatory {

        private final StockService service;

        Mandatory(StockService service) {
            this.service = service;
        }

        @PostMapping("/deduct")
        @DistributedTransaction(propagation = Propagation.MANDATORY)
        public void deduct(@RequestParam String item, @RequestParam int quantity) {
            service.take(item, quantity);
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
