package io.distlock.txn.autoconfigure.messaging;

import io.distlock.jdbc.DriverConnection;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.manager.JoinedResource;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.messaging.MessageBranch;
import io.distlock.txn.xa.RidingBranch;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Stores the initiator's messages in the local transaction whose commit decides the outcome, if that uses their data source. Otherwise, they
 * remain a branch with two transactions of its own. Confined to the thread of the distributed transaction.
 */
final class MessagesWithDecision implements JoinedResource {

    private final Transaction transaction;
    private final MessageBranch messages;
    private final MessageDatabase database;
    private Optional<Runnable> delivery = Optional.empty();

    MessagesWithDecision(Transaction transaction, MessageBranch messages, MessageDatabase database) {
        this.transaction = transaction;
        this.messages = messages;
        this.database = database;
    }

    @Override
    public void beforeVotes() {
        if (transaction instanceof AdoptingTransaction adopting
                && adopting.localBranch().orElse(null) instanceof RidingBranch local) {
            try {
                local.writeIfIn(database.application(), this::write);
            } catch (SQLException e) {
                transaction.setRollbackOnly(LocalOutbox.notStored(e));
            } catch (RuntimeException e) {
                transaction.setRollbackOnly(e);
            }
        }
    }

    @Override
    public void committed() {
        delivery.ifPresent(Runnable::run);
    }

    private void write(Connection connection) throws SQLException {
        if (DriverConnection.of(connection).getAutoCommit()) {
            return; // the application has ended the transaction, so the rows would commit before the decision
        }
        Optional<UnaryOperator<String>> names = database.namesOn(connection);
        // Otherwise, a separate branch uses the relay's privileges, and its decision record makes the commit durable.
        if (names.isPresent() && database.isWritableThrough(connection)) {
            delivery = messages.moveTo(connection, names.get());
        }
    }
}
