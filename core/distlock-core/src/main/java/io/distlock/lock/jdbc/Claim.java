package io.distlock.lock.jdbc;

import io.distlock.lock.rules.LockSlot;
import io.distlock.lock.rules.Readers.Reader;
import io.distlock.lock.spi.Owner;
import org.jspecify.annotations.Nullable;

/**
 * Those who share a lock and those who wait for it, in one column: {@code reads:p1.g1@1766500000000000 writes-next:p2.g7@1766500001000000}.
 * The numbers are the end of a lease, and when one that waits counts as dead.
 */
enum Claim {
    READS("reads"),
    MAY_READ("may-read"),
    READS_NEXT("reads-next"),
    WRITES_NEXT("writes-next");

    /** Occurs in the claims of waiters only. */
    static final String WAITING_MARK = "-next:";

    private final String word;

    Claim(String word) {
        this.word = word;
    }

    /** The text that occurs in the claims of this owner only. */
    static String markOf(Owner owner) {
        return ":" + owner.value() + "@";
    }

    /** Whether a printed claim is of this kind. */
    boolean describes(String claim) {
        return claim.startsWith(word + ":");
    }

    static @Nullable String print(LockSlot slot, long now) {
        StringBuilder text = new StringBuilder();
        slot.readers().all().forEach((owner, reader) -> {
            if (reader.endMicros() > now) {
                (reader.confirmed() ? READS : MAY_READ).append(text, owner, reader.endMicros());
            }
        });
        slot.queue().forEach((owner, waiting) -> (waiting.shared() ? READS_NEXT : WRITES_NEXT)
                .append(text, owner, waiting.untilMicros()));
        return text.isEmpty() ? null : text.toString();
    }

    private void append(StringBuilder text, Owner owner, long micros) {
        if (!text.isEmpty()) {
            text.append(' ');
        }
        text.append(word).append(':').append(owner.value()).append('@').append(micros);
    }

    /** @throws IllegalArgumentException if the text is not one of {@link #print} */
    static void parse(@Nullable String text, LockSlot slot) {
        if (text == null) {
            return;
        }
        for (String entry : text.split(" ")) {
            int colon = entry.indexOf(':');
            int at = entry.indexOf('@', colon);
            if (colon < 0 || at < 0) {
                throw malformed(entry);
            }
            Owner owner = Owner.parse(entry.substring(colon + 1, at));
            long micros = micros(entry.substring(at + 1));
            switch (of(entry.substring(0, colon))) {
                case READS -> slot.readers().restore(owner, new Reader(micros, true));
                case MAY_READ -> slot.readers().restore(owner, new Reader(micros, false));
                case READS_NEXT -> slot.restoreWaiting(owner, new LockSlot.Waiting(micros, true));
                case WRITES_NEXT -> slot.restoreWaiting(owner, new LockSlot.Waiting(micros, false));
            }
        }
    }

    private static Claim of(String word) {
        for (Claim kind : values()) {
            if (kind.word.equals(word)) {
                return kind;
            }
        }
        throw malformed(word);
    }

    private static long micros(String digits) {
        try {
            return Long.parseLong(digits);
        } catch (NumberFormatException e) {
            throw malformed(digits); // the message of this one repeats them all
        }
    }

    private static IllegalArgumentException malformed(String text) {
        return new IllegalArgumentException(
                "Not one who shares a lock or waits for it: %d characters".formatted(text.length()));
    }
}
