package io.distlock.txn.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.txn.BranchId;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The stored number of a sequence of messages that keep their order: those of one service, destination and key. From the highest bit, it
 * has a zero, 20 bits for the destination, 5 for the slot, which is the unit of ownership, and 38 more for the key. Thread-safe.
 */
final class Lane {

    static final int SLOTS = 32;

    private static final int SLOT_SHIFT = 38;
    private static final int DESTINATION_SHIFT = 43;
    private static final long KEY_BITS = (1L << DESTINATION_SHIFT) - 1;

    /** Saves one of a message's two digests. */
    private static final Map<String, Long> DESTINATIONS = new ConcurrentHashMap<>();

    private static final int DESTINATIONS_MAX = 1024;

    private Lane() {}

    /** Messages without a key share a lane only with those of the same call. So do those of one key, unless they are ordered. */
    static long of(BranchId branch, StoredMessage message, boolean isOrdered) {
        String destination = branch.participant() + "/" + message.target();
        String call = "branch/" + branch;
        String key = message.key()
                .map(text -> (isOrdered ? "" : call + "/") + "key/" + text)
                .orElse(call);
        return destinationBits(destination) | (hash(destination + "/" + key) & KEY_BITS);
    }

    /** Returns the highest lane of the same destination, which also identifies that destination. */
    static long endOfDestination(long lane) {
        return lane | KEY_BITS;
    }

    /** Returns the highest lane of the same destination and slot. */
    static long endOfSlot(long lane) {
        return lane | ((1L << SLOT_SHIFT) - 1);
    }

    /** Whether the lane belongs to a set of slots, which has one bit for each. */
    static boolean isIn(long lane, int slots) {
        return (slots & slotBit(lane)) != 0;
    }

    static int slotBit(long lane) {
        return 1 << (int) ((lane >>> SLOT_SHIFT) % SLOTS);
    }

    private static long destinationBits(String destination) {
        if (DESTINATIONS.size() >= DESTINATIONS_MAX) {
            DESTINATIONS.clear();
        }
        return DESTINATIONS.computeIfAbsent(destination, name -> hash(name) & Long.MAX_VALUE & ~KEY_BITS);
    }

    private static long hash(String text) {
        UUID digest = UUID.nameUUIDFromBytes(text.getBytes(UTF_8));
        return digest.getMostSignificantBits() ^ digest.getLeastSignificantBits();
    }
}
