package com.example.order;

import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

@FeignClient("stock")
interface StockClient {

    @PostMapping("/deduct")
    void deduct(@RequestParam String item);
}
