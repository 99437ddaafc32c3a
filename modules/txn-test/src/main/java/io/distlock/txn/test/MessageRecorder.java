package io.distlock.txn.test;

import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.EndedTransaction;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.autoconfigure.tcc.RunningTry;
import io.distlock.txn.messaging.OutgoingMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Records each message with the outcome of the transaction that would decide on it in the outbox. Thread-safe. */
final class MessageRecorder implements TransactionalMessages {

    private final RecordedMessages recorded;
    private final ObjectProvider<TransactionCoordinator> coordinator;
    private final AtomicLong ids = new AtomicLong();

    MessageRecorder(RecordedMessages recorded, ObjectProvider<TransactionCoordinator> coordinator) {
        this.recorded = recorded;
        this.coordinator = coordinator;
    }

    @Override
    public String send(OutgoingMessage message) {
        String id = "recorded-" + ids.incrementAndGet();
        Optional<Transaction> distributed = RunningTry.current().or(this::distributedTransaction);
        if (RunningTry.current().isEmpty() && EndedTransaction.isCurrent()) {
            recorded.add(id, message);
            recorded.commit(id);
        } else if (distributed.isPresent()) {
            addTo(distributed.get(), id, message);
        } else {
            addToLocalTransaction(id, message);
        }
        return id;
    }

    private Optional<Transaction> distributedTransaction() {
        boolean isBypassed = ThreadTransaction.current().stream()
                .flatMap(transaction -> transaction.joined().stream())
                .anyMatch(JoinedResource::isBypassed);
        return Optional.ofNullable(isBypassed ? null : coordinator.getIfAvailable())
                .flatMap(TransactionCoordinator::current);
    }

    private void addTo(Transaction transaction, String id, OutgoingMessage message) {
        if (ThreadTransaction.isEnding(transaction)) {
            throw new IllegalStateException("The transaction is completing and accepts no more messages");
        }
        recorded.add(id, message);
        var unused = transaction.completion().whenComplete((outcome, failure) -> {
            if (isCommit(outcome)) {
                recorded.commit(id);
            } else {
                recorded.withdraw(id);
            }
        });
        // Without joined connections, an incoming call has no savepoints.
        boolean canRollBackInPart = RunningTry.current().isPresent()
                || !(transaction instanceof IncomingCall)
                || ConnectionWork.current().runsLocalTransactions();
        if (canRollBackInPart && TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new LocalOutcome(id, false));
        }
    }

    private void addToLocalTransaction(String id, OutgoingMessage message) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalStateException(
                    "A transactional message needs an open transaction. Add @DistributedTransaction or @Transactional");
        }
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new IllegalStateException("A read-only transaction cannot store a message");
        }
        recorded.add(id, message);
        TransactionSynchronizationManager.registerSynchronization(new LocalOutcome(id, true));
    }

    private static boolean isCommit(@Nullable Outcome outcome) {
        return outcome instanceof Outcome.Committed || (outcome instanceof Outcome.Mixed mixed && mixed.committed());
    }

    /** Withdraws a message if its local transaction or savepoint rolls back. Confined to one thread at a time. */
    private final class LocalOutcome implements TransactionSynchronization {

        private final String id;
        private final boolean decides;
        private final Set<Object> laterSavepoints = Collections.newSetFromMap(new IdentityHashMap<>());

        LocalOutcome(String id, boolean decides) {
            this.id = id;
            this.decides = decides;
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void savepoint(Object savepoint) {
            laterSavepoints.add(savepoint);
        }

        @Override
        public void savepointRollback(Object savepoint) {
            if (!laterSavepoints.contains(savepoint)) {
                recorded.withdraw(id);
            }
        }

        @Override
        public void afterCompletion(int status) {
            if (status != STATUS_COMMITTED) {
                recorded.withdraw(id);
            } else if (decides) {
                recorded.commit(id);
            }
        }
    }
}
