package io.distlock.behavior;

import java.util.List;

/** The requests of every recording. If a variant rejects a request, that rejection is its behavior. */
record Script(Service order, Service stock, Operations operations, Endpoints endpoints) {

    void run() {
        List.of(order, stock).forEach(endpoints::awaitHealth);

        operations.record("unannotated order", order, "/orders?id=10#&items=toy#");
        operations.record("order", order, "/checkout?id=11#&items=book");
        operations.record("declined order", order, "/checkout?id=12#&items=book&fail=true");
        operations.record("sold-out order", order, "/checkout?id=13#&items=pen");
        operations.record("failed flush", order, "/checkout?id=-#&items=book");
        operations.record("two calls", order, "/checkout?id=15#0&items=book,toy#");
        operations.record("reading call", order, "/available");
        operations.record("failed recall", stock, "/withdraw?items=toy#,unknown");
        operations.record("recall", stock, "/withdraw?items=toy#");

        operations.record("local shipment", stock, "/ship?id=20#");
        operations.record("shipment", order, "/ship?id=21#");
        operations.record("declined shipment", order, "/ship?id=22#&fail=true");

        operations.record("reservation", order, "/reserve?id=30#");
        operations.record("declined reservation", order, "/reserve?id=31#&fail=true");
        operations.record("failed try", order, "/reserve?id=30#");

        operations.record("price", order, "/price");
        operations.record("price change", order, "/raise", "/price");
        operations.record("declined price change", order, "/raise?fail=true", "/price");

        operations.record("payment", order, "/pay?id=40#&amount=5", "/price");
        operations.record("repeated payment", order, "/pay?id=40#&amount=5");
        operations.record("changed payment", order, "/pay?id=40#&amount=6");
        operations.record("local payment", order, "/pay-locally?id=41#&amount=5");
        operations.record("duplicate row", order, "/pay?id=41#&amount=5");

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
        operations.recordResponse("busy lock", order.send("POST", "/audit").join());
        order.send("POST", "/audit/finish").join();
        operations.recordResponse("audit", audit.join());
        operations.recordEffects("audit");
        operations.awaitCleanup();
    }
}
