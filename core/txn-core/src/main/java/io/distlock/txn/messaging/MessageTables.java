package io.distlock.txn.messaging;

import io.distlock.txn.tcc.OutboxTable;

/**
 * Where the messages of one service are stored.
 *
 * @param branches the state of distributed transactions, and the messages that earlier releases have stored in format 1
 */
public record MessageTables(OutboxTable branches, MessageTable messages) {}
