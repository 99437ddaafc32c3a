package io.distlock.txn.remote;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The number of a branch within its transaction, level by level: {@code 2.0471193.1}. An instance names its stores in two parts below the
 * delivery, which a caller of any release takes for the delivery of a further call. The first of them starts with {@code 0}, as no call does:
 *
 * <ul>
 *   <li>{@code 2.0471193.0830417.5530918.1} is in the one store whose fingerprint is {@code 8304175530918}.
 *   <li>{@code 2.0471193.0.5530918.1} is in one of the stores whose hashes have the sum {@code 5530918}.
 * </ul>
 */
final class BranchNumber {

    /** As long as a branch's can be. */
    static final int LENGTH_MAX = 32;

    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,7}(?:[.][0-9]{1,7})*");

    private static final int DIGITS_BELOW = ".0000000.64".length();

    /** As many digits of a fingerprint as fit below the longest second-level delivery. */
    private static final int FINGERPRINT_DIGITS_MIN = 5;

    private static final String STORES = ".0.";
    private static final Pattern WITH_STORES = Pattern.compile(".+[.]0[.](?<stores>[0-9]{1,7})");

    /** A delivery has an even number of parts. Without that condition, its own leading zero could pass for the mark. */
    private static final Pattern WITH_ONE_STORE =
            Pattern.compile("[0-9]+[.][0-9]+(?:[.][0-9]+[.][0-9]+)*[.]0(?<first>[0-9]+)[.](?<rest>[0-9]+)");

    private static final int FIRST_DIGITS_MAX = 6;

    /** A part that is only {@code 0} would mark a sum. */
    private static final int REST_DIGITS_MIN = 2;

    private BranchNumber() {}

    /** Appends as many digits of the fingerprint as leave room for branches. A third-level delivery has no room, and is returned unchanged. */
    static String withStores(String delivery, Fingerprint fingerprint) {
        int room = roomForStores(delivery.length());
        if (room < (fingerprint.isSum() ? 1 : FINGERPRINT_DIGITS_MIN)) {
            return delivery;
        }
        String digits = fingerprint
                .digits()
                .substring(0, Math.min(room, fingerprint.digits().length()));
        int first = fingerprint.isSum() ? 0 : Math.min(FIRST_DIGITS_MAX, digits.length() - REST_DIGITS_MIN);
        return delivery + ".0" + digits.substring(0, first) + "." + digits.substring(first);
    }

    /** Whether the deliveries of a call have too little room for a fingerprint. */
    static boolean needsStoreCheck(String call) {
        return roomForStores(call.length() + ".0000000".length()) < FINGERPRINT_DIGITS_MIN;
    }

    /** Returns the number of a {@link io.distlock.txn.engine.StoreCheck}, which has no branches below it. */
    static String storeCheck(String call, Fingerprint sum) {
        return call + STORES + sum.digits();
    }

    private static int roomForStores(int deliveryLength) {
        return LENGTH_MAX - deliveryLength - STORES.length() - ".64".length();
    }

    /** Returns the digits that {@link #withStores} or {@link #storeCheck} appended. */
    static Optional<Fingerprint> storesIn(String number) {
        Matcher sum = WITH_STORES.matcher(number);
        if (number.contains(STORES) && sum.matches()) {
            return Optional.of(new Fingerprint(sum.group("stores"), true));
        }
        Matcher one = WITH_ONE_STORE.matcher(number);
        return one.matches()
                ? Optional.of(new Fingerprint(one.group("first") + one.group("rest"), false))
                : Optional.empty();
    }

    static boolean namesSum(String number) {
        return storesIn(number).filter(Fingerprint::isSum).isPresent();
    }

    /** Removes what {@link #withStores} appended. */
    static String withoutStores(String number) {
        return storesIn(number).isPresent() ? parent(parent(number)) : number;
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
