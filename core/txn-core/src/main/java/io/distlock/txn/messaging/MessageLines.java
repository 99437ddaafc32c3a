package io.distlock.txn.messaging;

import io.distlock.diagnostics.Printable;
import io.distlock.txn.tcc.OutboxTable;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The stored text of messages: ASCII lines of JSON. A row of the {@link MessageTable} holds one message line. Format 1, which is only read,
 * keeps all lines of a branch in the branch's row, after a {@link Head}. Stateless.
 */
final class MessageLines {

    /** The length of the longest message line. */
    static final int LENGTH_MAX = OutboxTable.LENGTH_MAX - OutboxTable.HEAD_LENGTH;

    /** The content of a branch whose messages are in the {@link MessageTable}. */
    static final String ATTACHED = "{\"version\":2}\n";

    private static final int VERSION = 1;
    private static final String BEFORE_ID = "{\"id\":\"";

    private static final JsonMapper JSON = new JsonMapper(
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build());

    private MessageLines() {}

    /**
     * The progress of a delivery.
     *
     * @param lastError empty before the first failure
     */
    record Head(int attempts, String lastError) {}

    static String write(StoredMessage message) {
        StringWriter line = new StringWriter();
        try (JsonGenerator json = JSON.tokenStreamFactory().createGenerator(ObjectWriteContext.empty(), line)) {
            json.writeStartObject()
                    .writeStringProperty("id", message.id())
                    .writeStringProperty("broker", message.broker())
                    .writeStringProperty("template", message.template())
                    .writeStringProperty("destination", message.destination())
                    .writeObjectPropertyStart("fields");
            message.fields().forEach(json::writeStringProperty);
            json.writeEndObject().writeEndObject().writeRaw('\n');
        }
        return line.toString();
    }

    /** Writes the last line of a row that an operator has settled. */
    static String settled(String note) {
        return JSON.writeValueAsString(Map.of("settled", note)) + "\n";
    }

    /** Throws {@link IllegalStateException} if the content is unreadable or of a newer version, as does {@link #messages}. */
    static Head head(String content) {
        try {
            JsonNode line = JSON.readTree(content.lines().findFirst().orElse(""));
            int version = line.required("version").intValue();
            if (version != VERSION) {
                throw new IllegalStateException(
                        "Stored messages have version %d, this process reads %d: finish the upgrade of all instances"
                                .formatted(version, VERSION));
            }
            return new Head(
                    line.required("attempts").intValue(),
                    line.required("lastError").stringValue());
        } catch (JacksonException e) {
            throw unreadable(e);
        }
    }

    static List<StoredMessage> messages(String content) {
        var unused = head(content);
        return content.lines().skip(1).map(MessageLines::message).toList();
    }

    static StoredMessage message(String line) {
        try {
            return message(JSON.readTree(line));
        } catch (JacksonException e) {
            throw unreadable(e);
        }
    }

    /** Returns the id from the beginning of a message line. */
    static String idOf(String line) {
        return line.substring(BEFORE_ID.length(), line.indexOf('"', BEFORE_ID.length()));
    }

    private static StoredMessage message(JsonNode line) {
        Map<String, String> fields = new LinkedHashMap<>();
        line.required("fields")
                .properties()
                .forEach(field -> fields.put(field.getKey(), field.getValue().stringValue()));
        return new StoredMessage(
                line.required("id").stringValue(),
                line.required("broker").stringValue(),
                line.required("template").stringValue(),
                line.required("destination").stringValue(),
                fields);
    }

    private static IllegalStateException unreadable(JacksonException e) {
        return new IllegalStateException("Stored messages cannot be read: " + Printable.of(e.getOriginalMessage()), e);
    }
}
