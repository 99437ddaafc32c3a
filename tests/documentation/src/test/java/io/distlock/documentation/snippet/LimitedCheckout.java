package io.distlock.documentation.snippet;

import io.distlock.txn.DistributedTransaction;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.stereotype.Service;

@Service
class LimitedCheckout {

    @ConcurrencyLimit(50) // requires @EnableResilientMethods
    @DistributedTransaction
    public void place(String sku) {
        // calls to other services
    }
}
