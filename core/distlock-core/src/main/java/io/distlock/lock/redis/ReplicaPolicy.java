package io.distlock.lock.redis;

import java.time.Duration;

/**
 * Which replicas must confirm a grant or an optimistic mark before it is returned (Redis {@code WAIT}). Waiting narrows the window in
 * which a failover loses a grant, but does not close it: Redis may still promote a replica that did not have the grant.
 *
 * <p>A {@code WAIT} delays the later commands on the store's connection, so keep the {@link #timeout()} well below the command timeout.
 * Under {@link #connected}, the timeout is spent in up to ten slices, between which those commands run.
 * Under {@link #atLeast} and {@link #majority}, renewals wait too, and every attempt fails while replicas are missing. Immutable.
 */
public sealed interface ReplicaPolicy {

    /** How long to wait for the acknowledgements. */
    Duration timeout();

    /** Nobody waits. */
    static ReplicaPolicy none() {
        return new None();
    }

    /**
     * One replica, while the master lists one as online; the default. A master without one grants at once, and so does a server that does
     * not offer {@code WAIT} or {@code INFO}. A replica that has disconnected or is still synchronizing fails no grant, and renewals do not
     * wait.
     */
    static ReplicaPolicy connected(Duration timeout) {
        return new Connected(timeout);
    }

    /** At least so many replicas. */
    static ReplicaPolicy atLeast(int replicas, Duration timeout) {
        return new AtLeast(replicas, timeout);
    }

    /**
     * The master and so many replicas that they are more than half of all, at least one. All is the largest number that was seen since the
     * store was created, so a replica that is away still counts. A process that starts while replicas are away knows of the others only:
     * {@link #atLeast} is safer where their number is fixed.
     */
    static ReplicaPolicy majority(Duration timeout) {
        return new Majority(timeout);
    }

    /** See {@link ReplicaPolicy#none()}. */
    record None() implements ReplicaPolicy {
        @Override
        public Duration timeout() {
            return Duration.ZERO;
        }
    }

    /** See {@link ReplicaPolicy#connected}. */
    record Connected(Duration timeout) implements ReplicaPolicy {
        public Connected {
            requirePositive(timeout);
        }
    }

    /** See {@link ReplicaPolicy#atLeast}. */
    record AtLeast(int replicas, Duration timeout) implements ReplicaPolicy {
        public AtLeast {
            if (replicas < 1) {
                throw new IllegalArgumentException("replicas is %d, must be at least 1".formatted(replicas));
            }
            requirePositive(timeout);
        }
    }

    /** See {@link ReplicaPolicy#majority}. */
    record Majority(Duration timeout) implements ReplicaPolicy {
        public Majority {
            requirePositive(timeout);
        }
    }

    private static void requirePositive(Duration timeout) {
        if (timeout.toMillis() < 1) { // WAIT takes 0 as "for ever"
            throw new IllegalArgumentException("timeout is %s, must be at least 1 ms".formatted(timeout));
        }
    }
}
