package com.example.stock;

import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.server.ResponseStatusException;

@Service
class StockService {

    private final StockMapper stock;
    private final RestTemplate rest;

    StockService(StockMapper stock, RestTemplate rest) {
        this.stock = stock;
        this.rest = rest;
    }

    @Transactional
    public void deduct(String item) {
        if (!stock.deduct(item)) {
            throw new ResponseStatusException(HttpStatus.CONFLICT);
        }
    }

    @Transactional
    public void recall(List<String> items) {
        for (String item : items) {
            if (!stock.delete(item)) {
                throw new ResponseStatusException(HttpStatus.NOT_FOUND);
            }
            rest.postForLocation("http://order/cancellations?item={item}", null, item);
        }
    }
}
