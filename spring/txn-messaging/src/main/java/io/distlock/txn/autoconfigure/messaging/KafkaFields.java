package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.messaging.StoredMessage;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The stored fields of a Kafka record. Bytes are in Base64, and what is null is absent. Headers are numbered, because names can repeat. */
final class KafkaFields {

    private KafkaFields() {}

    static Map<String, String> of(ProducerRecord<byte[], byte[]> record) {
        Header[] headers = record.headers().toArray();
        long bytes = length(record.key()) + length(record.value());
        for (Header header : headers) {
            bytes += length(header.value());
        }
        StoredMessage.requireStorable(record.topic(), bytes);
        Map<String, String> fields = new HashMap<>();
        put(fields, StoredMessage.KEY, record.key());
        put(fields, "value", record.value());
        if (record.partition() != null) {
            fields.put(StoredMessage.PARTITION, record.partition().toString());
        }
        if (record.timestamp() != null) {
            fields.put("timestamp", record.timestamp().toString());
        }
        for (int i = 0; i < headers.length; i++) {
            fields.put("header" + i, headers[i].key());
            put(fields, "header" + i + ".value", headers[i].value());
        }
        return fields;
    }

    static ProducerRecord<byte[], byte[]> toRecord(String topic, Map<String, String> fields) {
        String partition = fields.get(StoredMessage.PARTITION);
        String timestamp = fields.get("timestamp");
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                topic,
                partition == null ? null : Integer.valueOf(partition),
                timestamp == null ? null : Long.valueOf(timestamp),
                bytes(fields, StoredMessage.KEY),
                bytes(fields, "value"));
        for (int i = 0; fields.containsKey("header" + i); i++) {
            record.headers().add(fields.get("header" + i), bytes(fields, "header" + i + ".value"));
        }
        return record;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private static void put(Map<String, String> fields, String name, byte @Nullable [] bytes) {
        if (bytes != null) {
            fields.put(name, Base64.getEncoder().encodeToString(bytes));
        }
    }

    private static byte @Nullable [] bytes(Map<String, String> fields, String name) {
        String text = fields.get(name);
        return text == null ? null : Base64.getDecoder().decode(text);
    }
}
