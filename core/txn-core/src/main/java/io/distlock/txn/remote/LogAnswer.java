package io.distlock.txn.remote;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Resolution;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * The response of a service's log. Its signature covers the nonce, method and path of the request. Immutable.
 *
 * @param log the whole id of the log that responded
 * @param branches those that COMMIT lists, each as {@code number@participant}
 */
record LogAnswer(String log, Kind kind, List<String> branches) {

    enum Kind {
        /** To a probe or a note. */
        OK,
        COMMIT,
        ABORT,
        /** See {@link Resolution.Retired}. */
        RETIRED,
        /** No decision, and the coordinator may still make one. */
        UNDECIDED,
        /** No decision was read, and the coordinator is no longer alive. */
        ORPHANED,
        /** The transaction belongs to a log with a different id; nothing was read or written. */
        FOREIGN,
        /** The transaction began in another copy of the log, so it was not aborted. */
        COPY;

        /** A client that does not know COPY treats it like an unavailable log. */
        int status() {
            return switch (this) {
                case FOREIGN -> 409;
                case COPY -> 503;
                default -> 200;
            };
        }

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static LogAnswer of(String log, Kind kind) {
        return new LogAnswer(log, kind, List.of());
    }

    static LogAnswer of(String log, DecisionRecord record) {
        return new LogAnswer(
                log,
                record.decision() == Decision.COMMIT ? Kind.COMMIT : Kind.ABORT,
                record.branches().stream()
                        .map(branch -> branch.branch() + "@" + branch.participant())
                        .toList());
    }

    /** Empty unless this is a well-formed, signed response to that request. */
    static Optional<LogAnswer> read(RemoteKeys keys, List<String> values, String nonce, String request) {
        if (!(SignedHeader.LOG_ANSWER.read(keys, values, request) instanceof Verified.Accepted<Matcher> verified)) {
            return Optional.empty();
        }
        Matcher fields = verified.value();
        List<String> branches = fields.group("b") == null
                ? List.of()
                : List.of(fields.group("b").split("[+]", -1));
        return Stream.of(Kind.values())
                .filter(kind -> kind.text().equals(fields.group("o"))
                        && fields.group("n").equals(nonce))
                .filter(kind -> (kind == Kind.COMMIT) != branches.isEmpty())
                .findFirst()
                .map(kind -> new LogAnswer(fields.group("l"), kind, branches));
    }

    String write(RemoteKeys keys, String nonce, String request) {
        String listed = branches.isEmpty() ? "" : ";b=" + String.join("+", branches);
        return SignedHeader.LOG_ANSWER.write(keys, "n=" + nonce + ";l=" + log + ";o=" + kind.text() + listed, request);
    }

    /** Of a COMMIT or ABORT. The original writer and time are not transmitted. */
    DecisionRecord decision(TransactionId transaction, String writer, Instant now) {
        List<BranchId> listed = branches.stream()
                .map(branch -> branch.split("@", 2))
                .map(parts -> new BranchId(transaction, parts[0], parts[1]))
                .toList();
        return kind == Kind.COMMIT
                ? DecisionRecord.commit(transaction, listed, writer, now)
                : DecisionRecord.abort(transaction, writer, now);
    }
}
