package io.distlock.txn.remote;

import java.util.List;

/**
 * The digits by which a branch number names stores. Immutable.
 *
 * @param digits as many of the leading digits as the number has room for
 * @param isSum whether they are those of a sum over a set of stores, rather than of one store
 */
record Fingerprint(String digits, boolean isSum) {

    private static final long SUMS = 10_000_000L;
    private static final long HASHES = 10_000_000_000_000L;

    /** Returns thirteen digits. */
    static Fingerprint ofOne(long hash) {
        return new Fingerprint(digits(hash, HASHES), false);
    }

    /** Returns seven digits. */
    static Fingerprint ofSum(long sum) {
        return new Fingerprint(digits(sum, SUMS), true);
    }

    static Fingerprint ofSum(List<Store> stores) {
        return ofSum(stores.stream().mapToLong(Store::hash).sum());
    }

    /** Whether these are the leading digits of a hash, or of a sum of hashes. */
    boolean matches(long hash) {
        return digits(hash, isSum ? SUMS : HASHES).startsWith(digits);
    }

    private static String digits(long value, long modulus) {
        return Long.toString(modulus + Math.floorMod(value, modulus)).substring(1);
    }
}
