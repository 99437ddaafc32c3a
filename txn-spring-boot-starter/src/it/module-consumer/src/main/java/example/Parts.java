package example;

import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.messaging.TransactionalMessagesAutoConfiguration;
import io.distlock.txn.transport.ServiceBranches;

/** Compiles only if the module reads each part of the starter. */
record Parts(TransactionEngines engines, ServiceBranches branches, TransactionalMessagesAutoConfiguration messages) {}
