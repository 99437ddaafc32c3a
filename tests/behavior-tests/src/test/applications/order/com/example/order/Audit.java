package com.example.order;

import com.example.probe.Events;
import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import java.util.concurrent.Semaphore;
import org.slf4j.MDC;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Keeps a lock and a transaction open while the recorder inspects them. */
@RestController
class Audit {

    private final Semaphore finished = new Semaphore(0);
    private final WarehouseClient warehouse;

    Audit(WarehouseClient warehouse) {
        this.warehouse = warehouse;
    }

    @PostMapping("/audit")
    @DistributedLock(name = "audit", key = "'all'", waitTime = "0s")
    @DistributedTransaction(name = "audit", businessKey = "'all'")
    public void audit() throws InterruptedException {
        warehouse.reserve(0);
        Events.add("auditing", MDC.get("distlock.transaction"));
        finished.acquire();
    }

    @PostMapping("/audit/finish")
    public void finish() {
        finished.release();
    }
}
