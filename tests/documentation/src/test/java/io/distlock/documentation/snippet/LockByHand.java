package io.distlock.documentation.snippet;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;

final class LockByHand {

    interface Stock {
        void take(String sku, long fencingToken);
    }

    private final LockManager locks;
    private final Stock stock;

    LockByHand(LockManager locks, Stock stock) {
        this.locks = locks;
        this.stock = stock;
    }

    void take(String sku) throws InterruptedException {
        try (LockHandle lock = locks.acquire(LockRequest.of("stock", sku))) {
            stock.take(sku, lock.fencingToken());
        }
    }
}
