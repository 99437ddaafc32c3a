package io.distlock.txn.autoconfigure.jdbc;

import io.distlock.jdbc.TransactionMark;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.local.DecisionCarrier;
import io.distlock.txn.log.jdbc.JdbcDecisionLog;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.spi.DecisionRecord;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.CannotCreateTransactionException;

/** Writes the decision on the connection that the local transaction of this thread works with. Thread-safe. */
final class JdbcDecisionCarrier implements DecisionCarrier {

    /** Maps a data source of the application to the one that a log in its database uses. */
    private final UnaryOperator<DataSource> logDataSource;

    JdbcDecisionCarrier() {
        this(UnaryOperator.identity());
    }

    JdbcDecisionCarrier(UnaryOperator<DataSource> logDataSource) {
        this.logDataSource = logDataSource;
    }

    @Override
    public boolean livesIn(DecisionLog log, DataSource dataSource) {
        return log instanceof JdbcDecisionLog jdbc && jdbc.livesIn(logDataSource.apply(dataSource));
    }

    @Override
    public TransactionMark begun(DataSource dataSource) {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            return TransactionMark.set(connection);
        } catch (SQLException e) {
            throw new CannotCreateTransactionException("A local transaction could not begin: " + e.getMessage(), e);
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
    }

    @Override
    public void recordIn(DecisionLog log, DataSource dataSource, TransactionMark mark, DecisionRecord decision) {
        Connection connection = DataSourceUtils.getConnection(dataSource);
        try {
            mark.require(connection);
            ((JdbcDecisionLog) log).recordIn(connection, decision);
        } catch (SQLException e) {
            throw new DecisionLogException(
                    "COMMIT of %s is not recorded: %s".formatted(decision.transaction(), e.getMessage()), e);
        } finally {
            DataSourceUtils.releaseConnection(connection, dataSource);
        }
    }

    @Override
    public Optional<SQLException> refusalToCommit(DataSource dataSource, TransactionMark mark) {
        return LastStatement.refusedBy(dataSource, mark);
    }

    @Override
    public void settled(DecisionLog log, TransactionId transaction) {
        ((JdbcDecisionLog) log).settled(transaction);
    }
}
