package io.distlock.lock.redis;

import io.distlock.lock.LockKey;
import io.distlock.lock.rules.Hint;
import io.distlock.lock.spi.Owner;
import java.util.Optional;

/** One hint as the scripts publish it: {@code kind|lock id|owner}. */
record HintMessage(Hint kind, LockKey key, Owner owner) {

    private static final int PARTS = 3;

    /** Empty if the text is none: everybody who may publish can write to the channel. */
    static Optional<HintMessage> parse(String text) {
        String[] parts = text.split("\\|", -1);
        try {
            if (parts.length != PARTS) {
                return Optional.empty();
            }
            return kind(parts[0]).map(kind -> new HintMessage(kind, LockKey.parse(parts[1]), Owner.parse(parts[2])));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Optional<Hint> kind(String text) {
        return switch (text) {
            case "offered" -> Optional.of(Hint.OFFERED);
            case "contended" -> Optional.of(Hint.CONTENDED);
            case "revoked" -> Optional.of(Hint.REVOKED);
            default -> Optional.empty();
        };
    }
}
