package io.distlock.txn.messaging;

import io.distlock.diagnostics.Printable;
import io.distlock.txn.tcc.OutboxTable;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The stored format of a branch's messages: ASCII lines of JSON, a {@link Head} followed by one line per message. A listing reads only the
 * head, and a message is added by appending its line. A row of the ordered format holds one message line. Stateless.
 */
final class MessageLines {

    /** The room for message lines. The rest of a row is kept for the head. */
    static final int LENGTH_MAX = OutboxTable.LENGTH_MAX - OutboxTable.HEAD_LENGTH;

    /** The content of a branch whose messages are in the {@link MessageTable}. */
    static final String ORDERED = "{\"version\":2}\n";

    private static final int VERSION = 1;
    private static final String BEFORE_ID = "{\"id\":\"";

    /** An escaped character takes six, so the head fits whatever the error says. */
    private static final int ESCAPED_ERROR_LENGTH_MAX = 300;

    private static final int ERROR_LENGTH_MAX = 1500;

    private static final JsonMapper JSON = new JsonMapper(
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build());

    private MessageLines() {}

    /**
     * The progress of a delivery.
     *
     * @param lane that of the first message
     * @param lastError empty before the first failure
     */
    record Head(String lane, int attempts, String lastError) {}

    static String write(Head head) {
        String line = write(head, ERROR_LENGTH_MAX);
        return line.length() <= OutboxTable.HEAD_LENGTH ? line : write(head, ESCAPED_ERROR_LENGTH_MAX);
    }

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

    /** Writes at least one message, with its head. */
    static String write(List<StoredMessage> messages, int attempts, String lastError) {
        return write(new Head(messages.get(0).lane(), attempts, lastError))
                + messages.stream().map(MessageLines::write).collect(Collectors.joining());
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
                    line.required("lane").stringValue(),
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

    private static String write(Head head, int errorLengthMax) {
        String error = head.lastError();
        return JSON.writeValueAsString(JSON.createObjectNode()
                        .put("version", VERSION)
                        .put("lane", head.lane())
                        .put("attempts", head.attempts())
                        .put("lastError", error.substring(0, Math.min(error.length(), errorLengthMax))))
                + "\n";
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
