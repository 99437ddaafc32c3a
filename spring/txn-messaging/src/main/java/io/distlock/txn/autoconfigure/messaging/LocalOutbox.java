package io.distlock.txn.autoconfigure.messaging;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.jdbc.DatabaseLocation;
import io.distlock.txn.autoconfigure.database.BoundConnections;
import io.distlock.txn.autoconfigure.manager.EndedTransaction;
import io.distlock.txn.messaging.LocalMessages;
import io.distlock.txn.messaging.StoredMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Writes messages in the plain database transaction of the thread, or by themselves once a transaction has ended. Thread-safe. */
final class LocalOutbox {

    private final MessageDatabase database;
    private final Outbox outbox;
    private final CommitHooks hooks;
    private final Problems problems;

    LocalOutbox(MessageDatabase database, Outbox outbox, CommitHooks hooks, Problems problems) {
        this.problems = problems;
        this.database = database;
        this.outbox = outbox;
        this.hooks = hooks;
    }

    MessageDatabase database() {
        return database;
    }

    String add(Function<String, StoredMessage> serializer) {
        try {
            if (followsTransaction()) {
                return storeAlone(serializer);
            }
            if (!TransactionSynchronizationManager.isActualTransactionActive()) {
                throw new IllegalStateException(
                        "A transactional message needs a transaction. Add @DistributedTransaction, or @Transactional with the transaction manager"
                                + " of the database, or use the template directly");
            }
            for (TransactionSynchronization known : TransactionSynchronizationManager.getSynchronizations()) {
                if (known instanceof Completion completion) {
                    return completion.add(serializer);
                }
            }
            return begin().add(serializer);
        } catch (SQLException e) {
            throw notStored(e);
        }
    }

    static DataAccessResourceFailureException notStored(Exception e) {
        return new DataAccessResourceFailureException("The message cannot be stored: " + e.getMessage(), e);
    }

    /** Whether the thread runs a callback of a transaction that has ended, and has not begun another one there. */
    private boolean followsTransaction() throws SQLException {
        boolean isInCallback = EndedTransaction.isCurrent();
        if (isInCallback && !TransactionSynchronizationManager.isSynchronizationActive()) {
            return true;
        }
        if (isInCallback ? hooks.isInnermostOpen() : !hooks.hasInnermostEnded()) {
            return false;
        }
        for (ConnectionHolder holder : BoundConnections.all()) {
            if (!hooks.observes(holder) && BoundConnections.isInTransaction(holder)) {
                return false;
            }
        }
        return true;
    }

    /** An exception would not do, because Spring only logs that of a listener. */
    private String storeAlone(Function<String, StoredMessage> serializer) {
        problems.report(MessageProblem.SENT_AFTER_TRANSACTION);
        try {
            return outbox.storeAlone(serializer);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw notStored(e);
        }
    }

    /** Compares locations instead of beans, because the transaction may reach the database through a router or proxy. */
    private Completion begin() throws SQLException {
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new IllegalStateException("A read-only transaction cannot store a message");
        }
        outbox.prepare();
        Map<ConnectionHolder, UnaryOperator<String>> reachable = new LinkedHashMap<>();
        List<ConnectionHolder> others = new ArrayList<>();
        for (ConnectionHolder holder : BoundConnections.all()) {
            if (BoundConnections.isInTransaction(holder)) {
                Optional<UnaryOperator<String>> names = database.namesOn(holder.getConnection());
                if (names.isPresent()) {
                    reachable.put(holder, names.get());
                } else {
                    others.add(holder);
                }
            }
        }
        if (!reachable.isEmpty()) {
            ConnectionHolder holder = choose(List.copyOf(reachable.keySet()));
            UnaryOperator<String> names = Objects.requireNonNull(reachable.get(holder));
            Completion suspended = suspendedCompletion(holder);
            return suspended != null ? suspended : begin(holder, outbox.localMessages(names));
        }
        if (others.isEmpty()) {
            throw new IllegalStateException(
                    "The current transaction has already committed, or is not a JDBC transaction, so it cannot store a message."
                            + " Send before the commit, in a transaction of DataSource '%s'"
                                    .formatted(database.name()));
        }
        throw storedElsewhere(others);
    }

    /** Transactions of several managers can be open. One in the schema of the messages is preferred, and then the innermost. */
    private ConnectionHolder choose(List<ConnectionHolder> reachable) throws SQLException {
        if (reachable.size() == 1) {
            return reachable.get(0);
        }
        List<ConnectionHolder> inSchema = new ArrayList<>();
        for (ConnectionHolder holder : reachable) {
            if (database.isSelectedBy(holder.getConnection())) {
                inSchema.add(holder);
            }
        }
        List<ConnectionHolder> candidates = inSchema.isEmpty() ? reachable : inSchema;
        return hooks.innermost(candidates).orElseGet(() -> candidates.get(0));
    }

    /** Finds the earlier messages of a transaction whose synchronizations another manager has suspended. */
    private @Nullable Completion suspendedCompletion(ConnectionHolder holder) {
        for (Runnable action : hooks.actionsOf(holder)) {
            if (action instanceof Completion completion && completion.awaitsWrite) {
                return completion;
            }
        }
        return null;
    }

    private Completion begin(ConnectionHolder holder, LocalMessages messages) {
        Completion completion = new Completion(messages, holder);
        // A suspended transaction cannot report its savepoints, so only a message that is written at once follows them.
        completion.awaitsWrite =
                !hooks.isSuspended(holder) && hooks.beforeCommit(holder, completion, outbox.isOrdered());
        if (outbox.isOrdered() && !hooks.observes(holder)) {
            problems.report(MessageProblem.UNOBSERVED_MANAGER);
        }
        TransactionSynchronizationManager.registerSynchronization(completion);
        return completion;
    }

    private IllegalStateException storedElsewhere(List<ConnectionHolder> holders) throws SQLException {
        List<DatabaseLocation> locations = new ArrayList<>();
        for (ConnectionHolder holder : holders) {
            locations.add(MessageDatabase.locationOf(holder.getConnection()));
        }
        return MessageProblem.OTHER_DATABASE.rejection(
                IllegalStateException::new,
                locations.stream().map(String::valueOf).collect(Collectors.joining(" and ")),
                database.location());
    }

    /** Completes the rows before the commit, and starts the delivery after it. Confined to the thread of its transaction. */
    private final class Completion implements TransactionSynchronization, CommitHooks.NestedListener, Runnable {

        private final LocalMessages messages;
        private final ConnectionHolder holder;
        private final MessageWithdrawal withdrawal;
        private boolean hasUncommitted;

        /** Otherwise each message is written at once, because a JPA callback can send one during the commit. */
        private boolean awaitsWrite;

        Completion(LocalMessages messages, ConnectionHolder holder) {
            this.messages = messages;
            this.holder = holder;
            this.withdrawal = new MessageWithdrawal(messages, messages::withdraw);
        }

        String add(Function<String, StoredMessage> serializer) throws SQLException {
            String id = messages.add(serializer);
            if (awaitsWrite) {
                withdrawal.add(id);
                try {
                    if (messages.guardsOutsideNested(holder.getConnection())) {
                        hooks.outsideNested(holder, this::guard);
                    } else {
                        guard();
                    }
                } catch (SQLException | RuntimeException e) {
                    messages.withdraw(id); // the application may recover with a savepoint
                    throw e;
                }
            } else {
                run();
            }
            hasUncommitted = true;
            return id;
        }

        private void guard() {
            try {
                messages.guard(holder.getConnection());
            } catch (SQLException e) {
                throw notStored(e);
            }
        }

        /** Writes the messages. */
        @Override
        public void run() {
            awaitsWrite = false;
            try {
                messages.write(holder.getConnection());
            } catch (SQLException e) {
                throw notStored(e);
            }
        }

        @Override
        public void nestedBegun(TransactionExecution nested) {
            withdrawal.savepoint(nested);
        }

        @Override
        public void nestedRollingBack(TransactionExecution nested) {
            withdrawal.savepointRollback(nested);
        }

        @Override
        public void savepoint(Object savepoint) {
            withdrawal.savepoint(savepoint);
        }

        /** Spring does not name the connection. If that is ambiguous, the message stays, and its guard detects a rollback. */
        @Override
        public void savepointRollback(Object savepoint) {
            if (!hooks.isRollingBackNested() && !hasOtherTransaction()) {
                withdrawal.savepointRollback(savepoint);
            }
        }

        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            hasUncommitted = false;
        }

        @Override
        public void afterCompletion(int status) {
            awaitsWrite = false;
            if (status != STATUS_COMMITTED) {
                return;
            }
            if (hasUncommitted) {
                commitLateMessages();
            }
            messages.committed();
        }

        private boolean hasOtherTransaction() {
            try {
                for (ConnectionHolder other : BoundConnections.all()) {
                    if (!other.equals(holder) && BoundConnections.isInTransaction(other)) {
                        return true;
                    }
                }
                return false;
            } catch (SQLException unknown) {
                return true;
            }
        }

        /** Under a manager that is not observed, an {@code afterCommit} callback has sent a message, which the pool would roll back. */
        private void commitLateMessages() {
            try {
                Connection connection = holder.getConnection();
                if (!connection.getAutoCommit()) {
                    connection.commit();
                }
            } catch (SQLException e) {
                throw new DataAccessResourceFailureException(
                        "A message that an afterCommit callback sent may be lost. Send it before the commit", e);
            }
        }
    }
}
