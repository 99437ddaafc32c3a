package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.remote.Refusal.Reason;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An order to a branch in another service, or the question what became of it: {@code POST /txn/branches/<transaction>/<branch>/commit},
 * {@code .../rollback}, {@code GET /txn/branches/<transaction>/<branch>}. May be repeated as often as anybody likes. Immutable.
 */
record BranchCommand(
        Kind kind, TransactionId transaction, String branch, String audience, Instant issuedAt, String nonce) {

    enum Kind {
        COMMIT("POST", "/commit"),
        ROLLBACK("POST", "/rollback"),
        STATUS("GET", "");

        final String method;
        final String end;

        Kind(String method, String end) {
            this.method = method;
            this.end = end;
        }
    }

    private static final String BASE = "/txn/branches/";
    private static final int PATH_LENGTH_MAX = 128;
    private static final Pattern PATH =
            Pattern.compile(BASE + "(?<tx>[0-9a-f-]{35,50})/(?<br>[0-9.]{1,32})(?<end>/commit|/rollback)?");

    /** Ends the nonce of a COMMIT whose vote has a count. No encoding of 16 bytes ends with an underscore. */
    private static final Pattern COUNT = Pattern.compile(".*(?!00)(?<count>[0-9]{2})_");

    /** Marks the nonce of a COMMIT with the {@linkplain VoteCounts count of its vote}. */
    static String markedWithCount(String nonce, Optional<Integer> count) {
        String mark =
                count.map(known -> Integer.toString(100 + known).substring(1)).orElse("--") + "_";
        return nonce.substring(0, nonce.length() - mark.length()) + mark;
    }

    /** Identifies the vote that it addresses. */
    String vote() {
        return transaction + "/" + branch;
    }

    /** Returns the branches of its vote, without those of other deliveries and further services. */
    List<BranchId> ownAmong(List<BranchId> found) {
        return found.stream()
                .filter(one -> BranchNumber.isDirectlyBelow(one.branch(), branch))
                .toList();
    }

    /** Returns how many branches the vote covers; empty if the vote had no count, or the sender does not know it. */
    Optional<Integer> count() {
        Matcher mark = COUNT.matcher(nonce);
        return mark.matches() ? Optional.of(Integer.valueOf(mark.group("count"))) : Optional.empty();
    }

    String path() {
        return BASE + transaction + "/" + branch + kind.end;
    }

    String write(RemoteKeys keys) {
        return SignedHeader.COMMAND.write(
                keys, "to=" + audience + ";at=" + issuedAt.toEpochMilli() + ";n=" + nonce, beside(kind.method, path()));
    }

    /**
     * Reads a request.
     *
     * @param path without query, as it was sent
     */
    static Verified<BranchCommand> read(
            RemoteKeys keys, RemoteOptions options, Instant now, String method, String path, List<String> values) {
        if (path.length() > PATH_LENGTH_MAX) {
            return Verified.refused(Reason.TOO_LONG, "path", path.length(), PATH_LENGTH_MAX);
        }
        Matcher parts = PATH.matcher(path);
        Optional<Kind> kind = parts.matches() ? kind(method, parts.group("end")) : Optional.empty();
        if (kind.isEmpty()) {
            return Verified.refused(Reason.UNKNOWN_COMMAND);
        }
        return SignedHeader.COMMAND
                .read(keys, values, beside(method, path))
                .then(fields -> read(kind.get(), parts, fields, options, now));
    }

    private static Verified<BranchCommand> read(
            Kind kind, Matcher parts, Matcher fields, RemoteOptions options, Instant now) {
        BranchCommand command;
        try {
            command = new BranchCommand(
                    kind,
                    TransactionId.parse(parts.group("tx")),
                    BranchNumber.require(parts.group("br")),
                    fields.group("to"),
                    Instant.ofEpochMilli(Long.parseLong(fields.group("at"))),
                    fields.group("n"));
        } catch (IllegalArgumentException notAnId) {
            return Verified.refused(Reason.UNKNOWN_COMMAND);
        }
        if (!command.audience().equalsIgnoreCase(options.service())) {
            return Verified.refused(Reason.OTHER_AUDIENCE, command.audience());
        }
        return Freshness.of(options)
                .refusal(command.issuedAt(), now)
                .<Verified<BranchCommand>>map(Verified.Refused::new)
                .orElseGet(() -> new Verified.Accepted<>(command));
    }

    private static Optional<Kind> kind(String method, @Nullable String end) {
        String given = end == null ? "" : end;
        for (Kind kind : Kind.values()) {
            if (kind.method.equals(method) && kind.end.equals(given)) {
                return Optional.of(kind);
            }
        }
        return Optional.empty();
    }

    private static String beside(String method, String path) {
        return method + " " + path;
    }
}
