/**
 * XA resources as branches, and the transactions of Jakarta Transactions (JTA) over the engine.
 *
 * <p>API: {@link XaParticipant}, {@link XaOptions}, {@link XaSource}, {@link XaTransactionManager}, {@link
 * XaSynchronizationRegistry}, {@link EnlistingDataSource}, {@link UnpooledXaDataSource}, {@link NamedXaResource}, {@link
 * TransactionContext}; the rest may change.
 */
@NullMarked
package io.distlock.txn.xa;

import org.jspecify.annotations.NullMarked;
