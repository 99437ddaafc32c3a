package io.distlock.txn.remote;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The number of a branch within its transaction, level by level: {@code 2.0471193.1}. An instance with several stores inserts {@code 0} and
 * their fingerprint below the delivery: {@code 2.0471193.0.5530918.1}. To a caller of any release, that is a delivery of a further call.
 */
final class BranchNumber {

    /** As long as a branch's can be. */
    static final int LENGTH_MAX = 32;

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,7}(?:[.][0-9]{1,7})*");

    private static final int DIGITS_BELOW = ".0000000.64".length();

    /** As many digits of a fingerprint as fit below the longest second-level delivery. */
    private static final int FINGERPRINT_DIGITS_MIN = 5;

    private static final String STORES = ".0.";
    private static final Pattern WITH_STORES = Pattern.compile("(?<delivery>.+)[.]0[.](?<stores>[0-9]{1,7})");

    private BranchNumber() {}

    /** Appends as many digits of the fingerprint as leave room for branches. A third-level delivery has no room, and is returned unchanged. */
    static String withStores(String delivery, String fingerprint) {
        int room = roomForStores(delivery.length());
        return room < 1 ? delivery : delivery + STORES + fingerprint.substring(0, Math.min(room, fingerprint.length()));
    }

    /** Whether the deliveries of a call have too little room for a fingerprint. */
    static boolean needsStoreCheck(String call) {
        return roomForStores(call.length() + ".0000000".length()) < FINGERPRINT_DIGITS_MIN;
    }

    /** Returns the number of a {@link io.distlock.txn.engine.StoreCheck}, which has no branches below it. */
    static String storeCheck(String call, String fingerprint) {
        return call + STORES + fingerprint;
    }

    private static int roomForStores(int deliveryLength) {
        return LENGTH_MAX - deliveryLength - STORES.length() - ".64".length();
    }

    /** Returns the digits that {@link #withStores} or {@link #storeCheck} appended. */
    static Optional<String> storesIn(String number) {
        Matcher parts = WITH_STORES.matcher(number);
        return parts.matches() ? Optional.of(parts.group("stores")) : Optional.empty();
    }

    /** Removes what {@link #withStores} appended. */
    static String withoutStores(String number) {
        Matcher parts = WITH_STORES.matcher(number);
        return parts.matches() ? parts.group("delivery") : number;
    }

    /** Whether there is room for a delivery of a call, and branches below it. */
    static boolean hasRoomBelow(String number) {
        return number.length() + DIGITS_BELOW <= LENGTH_MAX;
    }

    /** The number one level up; of the first level itself. */
    static String parent(String number) {
        int dot = number.lastIndexOf('.');
        return dot < 0 ? number : number.substring(0, dot);
    }

    static String require(String number) {
        if (number.length() > LENGTH_MAX || !NUMBER.matcher(number).matches()) {
            throw new IllegalArgumentException("Not the number of a branch");
        }
        return number;
    }

    static boolean isDirectlyBelow(String number, String parent) {
        return number.startsWith(parent + ".") && number.indexOf('.', parent.length() + 1) < 0;
    }
}
