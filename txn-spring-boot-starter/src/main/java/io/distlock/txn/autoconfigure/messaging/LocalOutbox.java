package io.distlock.txn.autoconfigure.messaging;

import io.distlock.jdbc.DatabaseLocation;
import io.distlock.txn.messaging.LocalMessages;
import io.distlock.txn.messaging.StoredMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.Ordered;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Writes messages in the plain database transaction of the thread. Thread-safe. */
final class LocalOutbox {

    private static final Log logger = LogFactory.getLog(LocalOutbox.class);

    private final MessageDatabase database;
    private final Outbox outbox;
    private final CommitHooks hooks;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    LocalOutbox(MessageDatabase database, Outbox outbox, CommitHooks hooks) {
        this.database = database;
        this.outbox = outbox;
        this.hooks = hooks;
    }

    static IllegalStateException tooLate() {
        return new IllegalStateException(
                "The transaction has already completed and accepts no more messages. Send from the transactional method or a plain"
                        + " @EventListener: the message waits for the commit by itself");
    }

    String add(Function<String, StoredMessage> serializer) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            throw new IllegalStateException(
                    "A transactional message needs a transaction. Add @DistributedTransaction, or @Transactional with the transaction manager"
                            + " of the database, or use the template directly");
        }
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            throw tooLate();
        }
        try {
            Optional<Completion> known = TransactionSynchronizationManager.getSynchronizations().stream()
                    .filter(Completion.class::isInstance)
                    .map(Completion.class::cast)
                    .findFirst();
            return (known.isPresent() ? known.get() : begin()).add(serializer);
        } catch (SQLException e) {
            throw notStored(e);
        }
    }

    private static DataAccessResourceFailureException notStored(SQLException e) {
        return new DataAccessResourceFailureException("The message cannot be stored: " + e.getMessage(), e);
    }

    /** Compares locations instead of beans, because the transaction may reach the database through a router or proxy. */
    private Completion begin() throws SQLException {
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new IllegalStateException("A read-only transaction cannot store a message");
        }
        outbox.prepare();
        List<DatabaseLocation> elsewhere = new ArrayList<>();
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof ConnectionHolder holder
                    && holder.getConnectionHandle() != null
                    && !holder.getConnection().getAutoCommit()) {
                Optional<UnaryOperator<String>> names = database.namesOn(holder.getConnection());
                if (names.isPresent()) {
                    return begin(holder, outbox.localMessages(names.get()));
                }
                elsewhere.add(MessageDatabase.locationOf(holder.getConnection()));
            }
        }
        if (elsewhere.isEmpty()) {
            throw new IllegalStateException(
                    "The current transaction has already committed, or is not a JDBC transaction, so it cannot store a message."
                            + " Send before the commit, in a transaction of DataSource '%s'"
                                    .formatted(database.name()));
        }
        throw storedElsewhere(elsewhere);
    }

    private Completion begin(ConnectionHolder holder, LocalMessages messages) {
        Completion completion = new Completion(messages, holder);
        completion.awaitsWrite = hooks.beforeCommit(holder, completion::write);
        if (outbox.isOrdered() && !hooks.observes(holder) && !hasWarned.getAndSet(true)) {
            logger.warn(
                    "A message was sent in a transaction whose manager is not a bean, so its place in the order is fixed when it"
                            + " is sent, and not at the commit. Send it after the locks are acquired, or declare the manager as a bean");
        }
        TransactionSynchronizationManager.registerSynchronization(completion);
        return completion;
    }

    private IllegalStateException storedElsewhere(List<DatabaseLocation> locations) throws SQLException {
        return new IllegalStateException(
                ("The local transaction works in %s, but messages are stored in %s, so they cannot commit together. Set"
                                + " distlock.txn.messages.data-source to this database, or use distlock.txn.xa.enabled=true for several")
                        .formatted(
                                locations.stream().map(String::valueOf).collect(Collectors.joining(" and ")),
                                database.location()));
    }

    /** Completes the rows before the commit, and starts the delivery after it. Confined to the thread of its transaction. */
    private static final class Completion implements TransactionSynchronization {

        private final LocalMessages messages;
        private final ConnectionHolder holder;
        private boolean hasUncommitted;

        /** Otherwise each message is written at once, because a JPA callback can send one during the commit. */
        private boolean awaitsWrite;

        Completion(LocalMessages messages, ConnectionHolder holder) {
            this.messages = messages;
            this.holder = holder;
        }

        String add(Function<String, StoredMessage> serializer) throws SQLException {
            String id = messages.add(holder.getConnection(), serializer);
            if (awaitsWrite) {
                MessageWithdrawal.register(messages, messages::withdraw, id);
            } else {
                write();
            }
            hasUncommitted = true;
            return id;
        }

        void write() {
            awaitsWrite = false;
            try {
                messages.write(holder.getConnection());
            } catch (SQLException e) {
                throw notStored(e);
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
            if (status != STATUS_COMMITTED) {
                return;
            }
            if (hasUncommitted) {
                commitLateMessages();
            }
            messages.committed();
        }

        /** Another {@code afterCommit} callback has sent a message, which the pool would roll back. Spring offers no way to reject it. */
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
