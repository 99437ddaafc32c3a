package io.distlock.microservices.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.microservices.operations.Shop.Order;
import io.distlock.microservices.operations.ShopInstance.Release;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One order at a time across the order, stock and account services, each with its own database. */
@Tag("smoke")
class ThreeServicesIT {

    private static Cluster cluster;
    private static Shop shop;

    @BeforeAll
    static void start() {
        cluster = new Cluster();
        shop = new Shop(cluster, ShopDatabases.create(cluster, "shop"));
        Release release = Release.of("a-secret-for-tests-of-32-bytes-or-more", ServiceMode.JOINED);
        shop.start(Shop.STOCK, release);
        shop.start(Shop.ACCOUNT, release.withOtherMode());
        shop.start(Shop.ORDER, release);
    }

    @AfterAll
    static void stop() {
        try (Cluster closing = cluster) {
            shop.close();
        }
    }

    @Test
    void orderCommitsInAllServices() {
        Order order = new Order(0, 0, 1);

        shop.place(order);

        shop.assertSettled();
        assertThat(shop.databases().shipments()).contains(order.id());
    }

    @Test
    void declinedPaymentRollsBackTheStock() {
        Order order = new Order(1, 1, ShopDatabases.OPENING_BALANCE + 1);

        shop.place(order);

        shop.assertSettled();
        assertThat(shop.databases().shipments()).doesNotContain(order.id());
    }
}
