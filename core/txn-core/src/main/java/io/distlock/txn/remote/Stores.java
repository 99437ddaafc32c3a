package io.distlock.txn.remote;

import io.distlock.txn.engine.BranchCalls;
import io.distlock.txn.engine.ReplicaException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * The stores in which this instance prepares branches. Their fingerprint is the sum of a hash per store, so an instance with additional stores
 * can recognize it by subtraction. It omits replicas, so that a vote is still recognized after their promotion. Instances of different releases
 * must recognize each other's fingerprints. Immutable.
 */
final class Stores {

    /** Each further one multiplies the fingerprints that match, and with them the probability of a false match. */
    private static final int ADDITIONAL_MAX = 3;

    private static final int DIGITS_MAX = 7;
    private static final long FINGERPRINTS = 10_000_000;

    private final List<String> identities;
    private final Set<String> replicaParticipants;

    Stores(List<String> identities) {
        this(identities, Set.of());
    }

    private Stores(List<String> identities, Set<String> replicaParticipants) {
        this.identities = List.copyOf(identities);
        this.replicaParticipants = Set.copyOf(replicaParticipants);
    }

    static Stores of(BranchCalls calls) {
        return of(calls, Map.of());
    }

    /** @param observed by participant, identities that a command has seen and that may have changed since */
    static Stores of(BranchCalls calls, Map<String, String> observed) {
        Set<Object> seen = new HashSet<>();
        List<String> identities = new ArrayList<>();
        Set<String> replicaParticipants = new HashSet<>();
        int anonymous = 0;
        for (String participant : calls.participants()) {
            if (!RemoteParticipant.isService(participant) && seen.add(calls.branchStore(participant))) {
                String identity = observed.getOrDefault(
                        participant, calls.storeIdentity(participant).orElse(null));
                identities.add(identity != null ? identity : "#" + ++anonymous);
                if (identity != null && isReplica(identity)) {
                    replicaParticipants.add(participant);
                }
            }
        }
        return new Stores(identities, replicaParticipants);
    }

    boolean areSeveral() {
        return identities.size() > 1;
    }

    /** Returns seven digits. */
    String fingerprint() {
        return digits(LongStream.of(hashesOfPrimaries()).sum());
    }

    /** Whether the fingerprint omits the store of a participant as a replica. */
    boolean omit(String participant) {
        return replicaParticipants.contains(participant);
    }

    /** Whether these include all the stores of an instance whose fingerprint starts with these digits. */
    boolean include(String fingerprint) {
        long[] all = identities.stream().mapToLong(Stores::hash).toArray(); // an earlier release names replicas too
        return matches(fingerprint, hashesOfPrimaries()) || matches(fingerprint, all);
    }

    private long[] hashesOfPrimaries() {
        return identities.stream()
                .filter(identity -> !isReplica(identity))
                .mapToLong(Stores::hash)
                .toArray();
    }

    private static boolean isReplica(String identity) {
        return identity.endsWith(ReplicaException.IDENTITY_SUFFIX);
    }

    private static boolean matches(String fingerprint, long[] hashes) {
        return matches(fingerprint, hashes, 0, LongStream.of(hashes).sum(), 0);
    }

    private static boolean matches(String fingerprint, long[] hashes, int from, long sum, int omitted) {
        if (digits(sum).startsWith(fingerprint)) {
            return true;
        }
        for (int i = from; i < hashes.length && omitted < ADDITIONAL_MAX; i++) {
            if (matches(fingerprint, hashes, i + 1, sum - hashes[i], omitted + 1)) {
                return true;
            }
        }
        return false;
    }

    private static String digits(long sum) {
        String digits = Long.toString(Math.floorMod(sum, FINGERPRINTS));
        return "0".repeat(DIGITS_MAX - digits.length()) + digits;
    }

    private static long hash(String identity) {
        try {
            return ByteBuffer.wrap(
                            MessageDigest.getInstance("SHA-256").digest(identity.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every Java platform provides SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return identities.toString();
    }
}
