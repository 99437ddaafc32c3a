package io.distlock.txn.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.Problem;
import io.distlock.txn.conflict.DatabaseWrites.Mode;
import io.distlock.txn.conflict.DatabaseWrites.Summary;
import io.distlock.txn.conflict.DatabaseWrites.Write;
import io.distlock.txn.conflict.Failure;
import io.distlock.txn.sql.SqlNames;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    private static final int UNDONE_LENGTH_MAX = 900;
    private static final int WRITE_FIELDS = 4;
    private static final int FAILURE_FIELDS = 3;
    private static final int FAILURE_FIELD_LENGTH_MAX = 400;

    /** Earlier releases read these entries as writes to no database, and drop their content when they pass them on. */
    private static final String NAMES = "@@@T";

    private static final String OPERATIONS = "@@@O"; // separate, because an earlier release must not merge them
    private static final String UNDONE = "@@@U";
    private static final String FAILURE = "@@@F";

    /** If the content is too long, it leaves out operations and names first, which only makes the check stricter, and then the last writes. */
    String write(RemoteKeys keys, CallContext call, Summary summary) {
        String rejection = summary.rejection()
                .map(text -> ";r=" + encode(text, REJECTION_LENGTH_MAX))
                .orElse("");
        int room = CONTENT_LENGTH_MAX - rejection.length();
        String all = entries(summary, Integer.MAX_VALUE, true);
        String writes = all.length() < room ? all : entries(summary, room, false);
        String mode = summary.mode().name().toLowerCase(Locale.ROOT);
        return SignedHeader.WRITES.write(keys, "n=" + call.nonce() + ";m=" + mode + ";w=" + writes + rejection, name());
    }

    Optional<Summary> read(RemoteKeys keys, CallContext call, List<String> values) {
        if (values.isEmpty()
                || !(SignedHeader.WRITES.read(keys, values, name()) instanceof Verified.Accepted<Matcher> verified)
                || !verified.value().group("n").equals(call.nonce())) {
            return Optional.empty();
        }
        Matcher fields = verified.value();
        List<String> entries = fields.group("w").isEmpty()
                ? List.of()
                : List.of(fields.group("w").split(",", -1));
        try {
            return Optional.of(new Summary(
                    Mode.valueOf(fields.group("m").toUpperCase(Locale.ROOT)),
                    writes(entries),
                    Optional.ofNullable(fields.group("r")).map(WritesHeader::decode),
                    entries.stream()
                            .flatMap(entry -> contentOf(entry, UNDONE).stream())
                            .toList(),
                    entries.stream().flatMap(entry -> failureOf(entry).stream()).findFirst()));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    private static String entries(Summary summary, int lengthMax, boolean withOperations) {
        Map<String, Optional<Set<String>>> writes = new LinkedHashMap<>();
        // First, so that it is never cut: the caller would then commit without that work.
        summary.undone().forEach(call -> writes.put(UNDONE + encode(call, UNDONE_LENGTH_MAX), Optional.empty()));
        for (Write write : summary.writes()) {
            String entry = String.join(
                    "@",
                    encode(write.database()),
                    encode(write.service()),
                    encode(write.handler()),
                    write.byCaller() ? "C" : "E");
            writes.merge(
                    entry,
                    write.names(),
                    (first, second) -> first.flatMap(some -> second.map(others ->
                            Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet()))));
        }
        int roomForNames = lengthMax - String.join(",", writes.keySet()).length();
        StringJoiner all = new StringJoiner(",");
        for (Map.Entry<String, Optional<Set<String>>> write : writes.entrySet()) {
            String entry = write.getKey();
            String names = write.getValue()
                    .map(known -> entryOf(NAMES, known.stream().map(SqlNames::withoutOperation))
                            + (withOperations ? entryOf(OPERATIONS, known.stream()) : ""))
                    .orElse("");
            if (names.length() < roomForNames) {
                roomForNames -= names.length();
                entry += names;
            }
            if (all.length() + entry.length() < lengthMax) {
                all.add(entry);
            }
        }
        summary.failure()
                .map(WritesHeader::entryOf)
                .filter(entry -> all.length() + entry.length() < lengthMax)
                .ifPresent(all::add);
        return all.toString();
    }

    private static String entryOf(String prefix, Stream<String> names) {
        return "," + prefix + encode(names.distinct().collect(Collectors.joining(" ")));
    }

    /** The parts of a failure contain no line breaks. */
    private static String entryOf(Failure failure) {
        return Stream.of(failure.service(), failure.handler(), failure.cause())
                .map(part -> encode(part, FAILURE_FIELD_LENGTH_MAX))
                .collect(Collectors.joining(encode("\n"), FAILURE, ""));
    }

    private static Optional<Failure> failureOf(String entry) {
        return Optional.of(entry)
                .filter(any -> entry.startsWith(FAILURE))
                .map(any -> entry.substring(FAILURE.length()).split(encode("\n"), -1))
                .filter(parts -> parts.length == FAILURE_FIELDS)
                .map(parts -> new Failure(decode(parts[0]), decode(parts[1]), decode(parts[2])));
    }

    private static List<Write> writes(List<String> entries) {
        List<Write> writes = new ArrayList<>();
        for (int i = 0; i < entries.size(); i++) {
            String[] parts = entries.get(i).split("@", -1);
            if (parts.length != WRITE_FIELDS) {
                throw new IllegalArgumentException("Not a write");
            }
            if (!parts[0].isEmpty()) {
                String operations = i + 2 < entries.size() ? entries.get(i + 2) : "";
                Optional<Set<String>> names = contentOf(i + 1 < entries.size() ? entries.get(i + 1) : "", NAMES)
                        .map(text -> contentOf(operations, OPERATIONS).orElse(text))
                        .map(text -> text.isEmpty() ? Set.of() : Set.copyOf(List.of(text.split(" ", -1))));
                writes.add(
                        new Write(decode(parts[0]), decode(parts[1]), decode(parts[2]), parts[3].equals("C"), names));
            }
        }
        return writes;
    }

    private static Optional<String> contentOf(String entry, String prefix) {
        return entry.startsWith(prefix) ? Optional.of(decode(entry.substring(prefix.length()))) : Optional.empty();
    }

    private static String encode(String text, int lengthMax) {
        String encoded = encode(text);
        if (encoded.length() <= lengthMax) {
            return encoded;
        }
        String tags = encode(Problem.tagsIn(text).stream().map(" "::concat).collect(Collectors.joining()));
        return encoded.substring(0, lengthMax - tags.length()).replaceFirst("%.?$", "") + tags;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private static String decode(String text) {
        return Printable.of(URLDecoder.decode(text, UTF_8), CONTENT_LENGTH_MAX);
    }
}
