package io.distlock.txn.remote;

import io.distlock.txn.TransactionId;
import java.time.Duration;
import java.time.Instant;

/**
 * What travels with a call to another service. Immutable.
 *
 * @param transaction for which the service works
 * @param branch of the call, such as {@code 2}
 * @param audience the service that is called
 * @param issuedAt by the caller's wall clock, in milliseconds
 * @param remaining until the deadline, in milliseconds; 1 ms to 1 day
 * @param nonce of this call alone; 22 characters of base64url
 */
record CallContext(
        TransactionId transaction, String branch, String audience, Instant issuedAt, Duration remaining, String nonce) {

    /** Ends the nonce of the first call to a service. No encoding of 16 bytes ends with it. */
    private static final String FIRST = "_";

    /** Ends the nonce of a caller that accepts a store check. No encoding of 16 bytes ends with it. */
    private static final String ACCEPTS_STORE_CHECK = "-";

    /** Starts every nonce. The protocol allows a callee to omit counts and the names of stores without it. */
    private static final String ACCEPTS_COUNTS = "__counts";

    static String markedAsAcceptingCounts(String nonce) {
        return ACCEPTS_COUNTS + nonce.substring(ACCEPTS_COUNTS.length());
    }

    static String markedAsAcceptingStoreCheck(String nonce) {
        return nonce.substring(0, nonce.length() - 1) + ACCEPTS_STORE_CHECK;
    }

    /** Whether the response may include a {@link io.distlock.txn.engine.StoreCheck}. */
    boolean acceptsStoreCheck() {
        return nonce.endsWith(ACCEPTS_STORE_CHECK);
    }

    /** Tells the service that it has no other branch of the transaction, which saves it a query. */
    static String markedAsFirst(String nonce) {
        return nonce.substring(0, nonce.length() - 1) + FIRST;
    }

    boolean isFirst() {
        return nonce.endsWith(FIRST);
    }

    String write(RemoteKeys keys) {
        return SignedHeader.CONTEXT.write(
                keys,
                "tx=" + transaction + ";br=" + branch + ";to=" + audience + ";at=" + issuedAt.toEpochMilli() + ";ms="
                        + remaining.toMillis() + ";n=" + nonce,
                "");
    }
}
