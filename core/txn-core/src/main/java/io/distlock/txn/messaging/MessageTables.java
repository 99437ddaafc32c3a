package io.distlock.txn.messaging;

import io.distlock.txn.tcc.OutboxTable;

/**
 * Where the messages of one service are stored.
 *
 * @param branches the unordered format, and the state of distributed transactions in both formats
 * @param messages the ordered format, whose tables need not exist unless it is written
 * @param isOrdered whether new messages are written in the ordered format
 */
public record MessageTables(OutboxTable branches, MessageTable messages, boolean isOrdered) {

    boolean hasOrderedFormat() {
        return isOrdered || messages.isKnown();
    }
}
