package io.distlock.generated;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** A pool that remembers which thread borrowed each connection. Thread-safe. */
class ObservedPool extends HikariDataSource {

    private record Loan(Thread borrower, Connection connection) {}

    private final Queue<Loan> loans = new ConcurrentLinkedQueue<>();

    @Override
    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        loans.removeIf(loan -> !isOpen(loan.connection()));
        loans.add(new Loan(Thread.currentThread(), connection));
        return connection;
    }

    /** Describes the connections that the thread has not returned, and evicts them. */
    List<String> takeLeaksOf(Thread thread) {
        List<String> leaks = new ArrayList<>();
        for (Loan loan : List.copyOf(loans)) {
            if (loan.borrower().equals(thread) && isOpen(loan.connection())) {
                leaks.add("a connection was not returned");
                loans.remove(loan);
                evictConnection(loan.connection());
            }
        }
        return leaks;
    }

    private static boolean isOpen(Connection connection) {
        try {
            return !connection.isClosed();
        } catch (SQLException e) {
            return false;
        }
    }
}
