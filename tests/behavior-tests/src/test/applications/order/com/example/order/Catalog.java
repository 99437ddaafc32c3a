package com.example.order;

import io.distlock.txn.DistributedTransaction;
import jakarta.persistence.EntityManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Prices in the second-level cache. */
@RestController
class Catalog {

    private final EntityManager entities;

    Catalog(EntityManager entities) {
        this.entities = entities;
    }

    @PostMapping("/price")
    @Transactional(readOnly = true)
    public String price() {
        boolean cached = entities.getEntityManagerFactory().getCache().contains(Product.class, "book");
        return entities.find(Product.class, "book").price + (cached ? ", cached" : ", not cached");
    }

    @PostMapping("/raise")
    @DistributedTransaction
    @Transactional
    public void raise(boolean fail) {
        entities.find(Product.class, "book").price++;
        entities.flush();
        DeclinedException.throwIf(fail);
    }
}
