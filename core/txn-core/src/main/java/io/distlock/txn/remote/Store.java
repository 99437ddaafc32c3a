package io.distlock.txn.remote;

import io.distlock.digest.Sha256;
import io.distlock.txn.engine.ReplicaException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.LongStream;

/**
 * A place where an instance prepares branches. Immutable.
 *
 * @param identity see {@link io.distlock.txn.spi.TransactionParticipant#storeIdentity()}. Its hash is stored in branch numbers, so its forms
 *     never change: {@code <participant>@<database>} for XA, {@code routed:<keys>} for routed TCC, and {@code #<n>} if it has none
 * @param participants those that keep their branches in it
 */
record Store(String identity, List<String> participants) {

    static final String WITHOUT_IDENTITY = "#";

    private static final String ROUTED = "routed:";

    Store {
        participants = List.copyOf(participants);
    }

    /**
     * Whether votes name it by a number of its own. The other stores share one number, because the order of compensating steps depends on
     * their numbers, and instances of every release must derive the same order.
     */
    boolean hasOwnNumber() {
        return !identity.startsWith(WITHOUT_IDENTITY) && !identity.startsWith(ROUTED);
    }

    /** Whether it led to a replica when it was last asked. */
    boolean isReplica() {
        return identity.endsWith(ReplicaException.IDENTITY_SUFFIX);
    }

    /** Whether it is an XA resource with only a name: a broker, or a database that no session has reached yet. */
    boolean isUnidentified() {
        return asPrimary().equals(resourceName());
    }

    /** Returns the hash of the identity, which differs for a replica. */
    long hash() {
        return hash(identity);
    }

    /** Returns the hash by which a vote names it. That ignores the role, because only a primary prepares. */
    long hashAsPrimary() {
        return hash(asPrimary());
    }

    /** Returns all hashes by which a vote can name it, including that of an instance which had not reached the database yet. */
    LongStream hashesInVotes() {
        return isXa() ? LongStream.of(hashAsPrimary(), hash(resourceName())) : LongStream.of(hashAsPrimary());
    }

    private boolean isXa() {
        return identity.startsWith(resourceName());
    }

    private String resourceName() {
        return participants.get(0) + "@";
    }

    private String asPrimary() {
        return isReplica()
                ? identity.substring(0, identity.length() - ReplicaException.IDENTITY_SUFFIX.length())
                : identity;
    }

    private static long hash(String text) {
        return ByteBuffer.wrap(Sha256.of(text)).getLong();
    }

    @Override
    public String toString() {
        return identity;
    }
}
