package io.distlock.microservices.operations;

import io.distlock.microservices.operations.Shop.Order;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Places orders until closed. Customers compete for items, and every fifth order is declined after its stock was taken. */
final class ShopCustomers implements AutoCloseable {

    /** Customers use the items and accounts below this number. */
    static final int COUNT = 4;

    /** Leaves processor time for starting instances. */
    private static final int PAUSE_MILLIS = 100;

    private final Shop shop;
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(COUNT);
    private final AtomicInteger orders = new AtomicInteger();

    ShopCustomers(Shop shop) {
        this.shop = shop;
        for (int i = 0; i < COUNT; i++) {
            int account = i;
            var unused = threads.scheduleWithFixedDelay(() -> order(account), 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Waits until this many more orders have been confirmed. */
    void awaitOrders(int count) {
        int target = shop.confirmedOrders() + count;
        shop.await(count + " more orders are confirmed", () -> shop.confirmedOrders() >= target);
    }

    /** Waits for the open orders. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            shop.await("all orders have a response", threads::isTerminated);
        } finally {
            threads.shutdownNow();
        }
    }

    private void order(int account) {
        int number = orders.incrementAndGet();
        int price = number % 5 == 0 ? ShopDatabases.OPENING_BALANCE + 1 : 1 + number % 7;
        shop.place(new Order(number % 3, account, price));
    }
}
