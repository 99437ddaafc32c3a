package io.distlock.txn.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.txn.Printable;
import io.distlock.txn.engine.DatabaseWrites.Mode;
import io.distlock.txn.engine.DatabaseWrites.Summary;
import io.distlock.txn.engine.DatabaseWrites.Write;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Matcher;

/**
 * The two directions of the header {@link RemoteHeaders#WRITES}. The nonce ties a value to its call. Any other value counts as absent,
 * because a service that does not know the header may have copied it from another request.
 */
enum WritesHeader {
    REQUEST,
    RESPONSE;

    /** Proxies commonly limit all headers of a response to 4 KB. */
    private static final int CONTENT_LENGTH_MAX = 2048;

    private static final int REJECTION_LENGTH_MAX = 1024;
    private static final int WRITE_FIELDS = 4;

    /** Leaves out the writes that do not fit. */
    String write(RemoteKeys keys, CallContext call, Summary summary) {
        String rejection =
                summary.rejection().map(text -> ";r=" + encodeRejection(text)).orElse("");
        StringJoiner writes = new StringJoiner(",");
        for (Write write : summary.writes()) {
            String text = String.join(
                    "@",
                    encode(write.database()),
                    encode(write.service()),
                    encode(write.handler()),
                    write.byCaller() ? "C" : "E");
            if (writes.length() + text.length() + rejection.length() < CONTENT_LENGTH_MAX) {
                writes.add(text);
            }
        }
        String mode = summary.mode().name().toLowerCase(Locale.ROOT);
        return SignedHeader.WRITES.write(keys, "n=" + call.nonce() + ";m=" + mode + ";w=" + writes + rejection, name());
    }

    Optional<Summary> read(RemoteKeys keys, CallContext call, List<String> values) {
        if (values.isEmpty()
                || !(SignedHeader.WRITES.read(keys, values, name()) instanceof SignedHeader.Read.Verified verified)
                || !verified.fields().group("n").equals(call.nonce())) {
            return Optional.empty();
        }
        Matcher fields = verified.fields();
        try {
            return Optional.of(new Summary(
                    Mode.valueOf(fields.group("m").toUpperCase(Locale.ROOT)),
                    writes(fields.group("w")),
                    Optional.ofNullable(fields.group("r")).map(WritesHeader::decode)));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static List<Write> writes(String text) {
        List<Write> writes = new ArrayList<>();
        for (String write : text.isEmpty() ? new String[0] : text.split(",", -1)) {
            String[] parts = write.split("@", -1);
            if (parts.length != WRITE_FIELDS) {
                throw new IllegalArgumentException("Not a write");
            }
            writes.add(new Write(decode(parts[0]), decode(parts[1]), decode(parts[2]), parts[3].equals("C")));
        }
        return writes;
    }

    private static String encodeRejection(String text) {
        String encoded = encode(text);
        return encoded.length() <= REJECTION_LENGTH_MAX
                ? encoded
                : encoded.substring(0, REJECTION_LENGTH_MAX).replaceFirst("%.?$", "");
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private static String decode(String text) {
        return Printable.of(URLDecoder.decode(text, UTF_8), CONTENT_LENGTH_MAX);
    }
}
