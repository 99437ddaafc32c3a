package io.distlock.txn.engine;

import io.distlock.txn.DistributedTransactionException;

/**
 * A store leads to a read-only replica, and this process has prepared none of the branches in question. It is either meant to be a replica, or its
 * database is failing over. Only the vote of a call tells which.
 */
public final class ReplicaException extends DistributedTransactionException {

    /** The end of the identity of a store that leads to a replica. */
    public static final String IDENTITY_SUFFIX = " (replica)";

    private static final long serialVersionUID = 1L;

    private final String storeIdentity;

    /** @param storeIdentity the identity of the store as a replica */
    public ReplicaException(String message, String storeIdentity) {
        super(message);
        this.storeIdentity = storeIdentity;
    }

    public String storeIdentity() {
        return storeIdentity;
    }
}
