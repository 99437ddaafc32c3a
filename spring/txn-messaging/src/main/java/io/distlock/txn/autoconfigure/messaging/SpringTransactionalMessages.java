package io.distlock.txn.autoconfigure.messaging;

import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.manager.ConnectionWork;
import io.distlock.txn.autoconfigure.manager.EndedTransaction;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import io.distlock.txn.autoconfigure.tcc.RunningTry;
import io.distlock.txn.messaging.MessageBranch;
import io.distlock.txn.messaging.MessageParticipant;
import io.distlock.txn.messaging.OutgoingMessage;
import io.distlock.txn.messaging.StoredMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Adds each message to the transaction that decides whether the surrounding work commits. Thread-safe. */
final class SpringTransactionalMessages implements TransactionalMessages {

    private final MessageParticipant participant;
    private final boolean isOrdered;
    private final LocalOutbox local;
    private final CommitHooks hooks;
    private final MessageSerializer serializer;
    private final Supplier<TransactionCoordinator> coordinator;

    SpringTransactionalMessages(
            Outbox outbox,
            LocalOutbox local,
            CommitHooks hooks,
            MessageSerializer serializer,
            Supplier<TransactionCoordinator> coordinator) {
        this.participant = outbox.participant();
        this.isOrdered = outbox.isOrdered();
        this.hooks = hooks;
        this.local = local;
        this.serializer = serializer;
        this.coordinator = coordinator;
    }

    @Override
    public String send(OutgoingMessage message) {
        Function<String, StoredMessage> stored = id -> serializer.serialize(message, id);
        Optional<Transaction> ofTry = RunningTry.current();
        if (ofTry.isPresent()) {
            if (!TransactionSynchronizationManager.isSynchronizationActive() && hooks.isInNested()) {
                throw new IllegalStateException(
                        "A NESTED transaction in the callback of a try cannot send a message. Use REQUIRES_NEW, or send in the try");
            }
            String id = add(ofTry.get(), stored, true);
            // A try releases its row locks before the vote.
            MessageBranch branch = participant.branchOf(ofTry.get());
            if (isOrdered && !hooks.beforeInnermostCommit(branch, branch::write)) {
                branch.write();
            }
            return id;
        }
        if (EndedTransaction.isCurrent()) {
            return local.add(stored);
        }
        Optional<Transaction> distributed = coordinator.get().current();
        Optional<ThreadTransaction> thread = ThreadTransaction.current();
        if (distributed.isEmpty()
                || thread.filter(ThreadTransaction::isBypassed).isPresent()) {
            return local.add(stored);
        }
        if (ThreadTransaction.isEnding(distributed.get())) {
            throw new IllegalStateException("The transaction is completing and accepts no more messages");
        }
        ConnectionWork work = ConnectionWork.current();
        if (!participant.hasBranchOf(distributed.get())) {
            var unused = participant.branchOf(distributed.get());
            ThreadTransaction.current().ifPresent(ThreadTransaction::messageBranchOpened);
        }
        thread.filter(bound -> bound.isCoordinated() && bound.transaction().equals(distributed.get()))
                .ifPresent(this::storeWithDecision);
        thread.ifPresent(ThreadTransaction::messageSent);
        // Without local transactions, a synchronization would only make an incoming call wait for its outcome.
        return add(
                distributed.get(),
                stored,
                !(distributed.get() instanceof IncomingCall) || work.runsLocalTransactions());
    }

    private void storeWithDecision(ThreadTransaction thread) {
        var unused = thread.joined(
                participant,
                () -> new MessagesWithDecision(
                        thread.transaction(), participant.branchOf(thread.transaction()), local.database()));
    }

    private String add(Transaction transaction, Function<String, StoredMessage> stored, boolean canRollBackInPart) {
        MessageBranch branch = participant.branchOf(transaction);
        String id = branch.add(stored);
        if (canRollBackInPart && TransactionSynchronizationManager.isSynchronizationActive()) {
            Optional<ThreadTransaction> counted = ThreadTransaction.current()
                    .filter(any -> RunningTry.current().isEmpty());
            Runnable withdrawal = MessageWithdrawal.register(
                    branch,
                    withdrawn -> {
                        branch.withdraw(withdrawn);
                        counted.ifPresent(ThreadTransaction::messageWithdrawn);
                    },
                    id,
                    RunningTry.open().isEmpty() && RunningTry.current().isPresent());
            counted.ifPresent(thread -> thread.work().onLocalRollback(withdrawal));
        }
        return id;
    }
}
