package example;

import java.util.Map;
import org.springframework.stereotype.Component;

/** Keeps the whole order in one service. */
@Component("localCalls")
class LocalStock implements StockClient {

    private final Stock stock;

    LocalStock(Stock stock) {
        this.stock = stock;
    }

    @Override
    public Receipt take(Item item, String authorization) {
        return stock.take(item, Map.of());
    }
}
