package io.distlock.txn.autoconfigure.manager;

import org.springframework.transaction.PlatformTransactionManager;

/** Marks the manager of distributed transactions. All others manage local transactions, which may join them. */
public interface GlobalTransactionManager extends PlatformTransactionManager {}
