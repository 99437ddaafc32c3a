package example;

import java.util.Map;
import org.springframework.stereotype.Service;

@Service
class Stock {

    /** Makes the response large enough for compression. */
    private static final String PADDING = "x".repeat(4096);

    private final Work work;

    Stock(Work work) {
        this.work = work;
    }

    public Receipt take(Item item, Map<String, String> request) {
        Map<String, String> facts = work.write("stock", item.id());
        facts.putAll(request);
        facts.put("padding", PADDING);
        if (item.id().endsWith("sold-out")) {
            throw new IllegalStateException("Sold out");
        }
        return new Receipt(facts);
    }
}
