package io.distlock.behavior;

import java.util.List;

/** The requests of every recording. Each has an expected status, because a request could fail alike on both versions. */
record Script(Service order, Service stock, Operations operations, Endpoints endpoints) {

    void run() {
        List.of(order, stock).forEach(endpoints::awaitHealth);

        operations.record("unannotated order", 200, order, "/orders?id=10#&items=toy#");
        operations.record("order", 200, order, "/checkout?id=11#&items=book");
        operations.record("declined order", 500, order, "/checkout?id=12#&items=book&fail=true");
        operations.record("sold-out order", 500, order, "/checkout?id=13#&items=pen");
        operations.record("failed flush", 500, order, "/checkout?id=-#&items=book");
        operations.record("two calls", 200, order, "/checkout?id=15#0&items=book,toy#");
        operations.record("reading call", 200, order, "/available");
        operations.record("failed recall", 404, stock, "/withdraw?items=toy#,unknown");
        operations.record("recall", 200, stock, "/withdraw?items=toy#");

        operations.record("local shipment", 200, stock, "/ship?id=20#");
        operations.record("shipment", 200, order, "/ship?id=21#");
        operations.record("declined shipment", 500, order, "/ship?id=22#&fail=true");

        operations.record("reservation", 200, order, "/reserve?id=30#");
        operations.record("declined reservation", 500, order, "/reserve?id=31#&fail=true");
        operations.record("failed try", 500, order, "/reserve?id=30#");

        operations.record("price", 200, order, "/price");
        operations.record("price change", 200, order, "/raise", "/price");
        operations.record("declined price change", 500, order, "/raise?fail=true", "/price");

        operations.record("payment", 200, order, "/pay?id=40#&amount=5", "/price");
        operations.record("repeated payment", 200, order, "/pay?id=40#&amount=5");
        operations.record("changed payment", 422, order, "/pay?id=40#&amount=6");
        operations.record("local payment", 200, order, "/pay-locally?id=41#&amount=5");
        operations.record("duplicate row", 500, order, "/pay?id=41#&amount=5");

        operations.record("nested locks", 200, order, "/restock");
        operations.record("declined nested locks", 500, order, "/restock?fail=true");
        operations.record("nested locks in two services", 200, order, "/restock-from-warehouse");
        operations.record("read under a write lock", 200, order, "/correct");
        operations.record("write under a read lock", 500, order, "/count-and-correct");
        operations.record("views of a read lock", 200, order, "/views");

        inspectOpenTransaction();
        for (Service service : List.of(order, stock)) {
            endpoints.recordShapes("idle", service, "health", "locks", "locks?scope=recent", "distlock");
            endpoints.recordWithoutTransactions("idle", service);
            endpoints.recordMeters(service);
        }
    }

    private void inspectOpenTransaction() {
        operations.awaitCleanup();
        var audit = order.send("POST", "/audit");
        String transaction = "transactions/" + order.awaitEvent("auditing").text();
        endpoints.recordShapes(
                "audit", order, "locks", "locks?scope=cluster", "locks/audit/all", "transactions", transaction);
        endpoints.recordShapes("audit", stock, transaction);
        operations.recordResponse("busy lock", 500, order.send("POST", "/audit").join());
        order.send("POST", "/audit/finish").join();
        operations.recordResponse("audit", 200, audit.join());
        operations.recordEffects("audit");
        operations.awaitCleanup();
    }
}
