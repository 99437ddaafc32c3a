package io.distlock.benchmarks.messages;

import org.springframework.modulith.events.Externalized;

/** An event of about 200 bytes as JSON. Its id is the key of the record. */
@Externalized(Broker.TOPIC)
public record OrderPlaced(String id, String sku, int pieces, String note) {

    private static final String NOTE = "Please ring twice. ".repeat(8);

    static OrderPlaced of(String id) {
        return new OrderPlaced(id, "tea", 3, NOTE);
    }
}
