package io.distlock.documentation.snippet.firstlock;

import io.distlock.lock.DistributedLock;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ShopController {

    @PostMapping("/buy/{sku}")
    @DistributedLock(name = "stock", key = "#sku")
    public String buy(@PathVariable String sku) throws InterruptedException {
        Thread.sleep(3_000); // stands for reading and updating the stock
        return "sold " + sku + "\n";
    }
}
