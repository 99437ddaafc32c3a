package io.distlock.txn.engine;

/**
 * The {@linkplain io.distlock.txn.spi.TransactionParticipant#branchStore() store} of a participant that represents another service. That
 * service recovers its own branches, so listing them here needs neither a call nor a thread.
 */
public record ServiceStore(String service) {}
