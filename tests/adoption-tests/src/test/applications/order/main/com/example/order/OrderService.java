package com.example.order;

import java.util.List;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class OrderService {

    private final Purchases purchases;
    private final StockClient stock;

    OrderService(Purchases purchases, StockClient stock) {
        this.purchases = purchases;
        this.stock = stock;
    }

    @Transactional
    public void place(long id, List<String> items) {
        for (String item : items) {
            purchases.save(new Purchase(id++, item));
            stock.deduct(item);
        }
    }

    @Transactional
    public void cancelAll(String item) {
        purchases.findByItem(item).forEach(purchase -> purchase.cancelled = true);
    }
}
