package io.distlock.txn.autoconfigure.messaging;

import io.distlock.jdbc.DatabaseLocation;
import io.distlock.txn.messaging.LocalMessages;
import io.distlock.txn.messaging.StoredMessage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.springframework.core.Ordered;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Writes messages in the plain database transaction of the thread. Thread-safe. */
final class LocalOutbox {

    private final MessageDatabase database;
    private final Supplier<LocalMessages> factory;

    LocalOutbox(MessageDatabase database, Supplier<LocalMessages> factory) {
        this.database = database;
        this.factory = factory;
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
            if (known.isEmpty()) {
                return begin().add(serializer);
            }
            // The transaction can have selected another schema since its last message.
            DatabaseLocation location =
                    MessageDatabase.locationOf(known.get().holder.getConnection());
            if (!database.isAt(location)) {
                throw storedElsewhere(List.of(location));
            }
            return known.get().add(serializer);
        } catch (SQLException e) {
            throw new DataAccessResourceFailureException("The message cannot be stored: " + e.getMessage(), e);
        }
    }

    private Completion begin() throws SQLException {
        if (TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
            throw new IllegalStateException("A read-only transaction cannot store a message");
        }
        ConnectionHolder holder = transactionInDatabase();
        Completion completion = new Completion(factory.get(), holder);
        TransactionSynchronizationManager.registerSynchronization(completion);
        return completion;
    }

    /** Compares locations instead of beans, because the transaction may reach the database through a router or proxy. */
    private ConnectionHolder transactionInDatabase() throws SQLException {
        List<DatabaseLocation> elsewhere = new ArrayList<>();
        for (Object resource :
                TransactionSynchronizationManager.getResourceMap().values()) {
            if (resource instanceof ConnectionHolder holder
                    && holder.getConnectionHandle() != null
                    && !holder.getConnection().getAutoCommit()) {
                DatabaseLocation location = MessageDatabase.locationOf(holder.getConnection());
                if (database.isAt(location)) {
                    return holder;
                }
                elsewhere.add(location);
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

    private IllegalStateException storedElsewhere(List<DatabaseLocation> locations) throws SQLException {
        return new IllegalStateException(
                ("The local transaction works in %s, but messages are stored in %s, so they cannot commit together. Set"
                                + " distlock.txn.messages.data-source to this database, or use distlock.txn.xa.enabled=true for several")
                        .formatted(
                                locations.stream().map(String::valueOf).collect(Collectors.joining(" and ")),
                                database.location()));
    }

    /** Starts the delivery after the commit. Confined to the thread of its transaction. */
    private static final class Completion implements TransactionSynchronization {

        private final LocalMessages messages;
        private final ConnectionHolder holder;
        private boolean hasUncommitted;

        Completion(LocalMessages messages, ConnectionHolder holder) {
            this.messages = messages;
            this.holder = holder;
        }

        String add(Function<String, StoredMessage> serializer) throws SQLException {
            String id = messages.add(holder.getConnection(), serializer);
            hasUncommitted = true;
            return id;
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
