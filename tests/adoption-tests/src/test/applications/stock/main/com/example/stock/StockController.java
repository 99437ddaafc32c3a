package com.example.stock;

import java.util.List;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class StockController {

    private final StockService stock;

    StockController(StockService stock) {
        this.stock = stock;
    }

    @PostMapping("/deduct")
    void deduct(@RequestParam String item) {
        stock.deduct(item);
    }

    @PostMapping("/recalls")
    void recall(@RequestParam List<String> items) {
        stock.recall(items);
    }
}
