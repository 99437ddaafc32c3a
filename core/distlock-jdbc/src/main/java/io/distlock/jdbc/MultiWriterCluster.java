package io.distlock.jdbc;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Optional;

/** Recognizes a MySQL or MariaDB server whose cluster accepts writes on several nodes. Stateless. */
public final class MultiWriterCluster {

    /** Unlike a {@code SELECT} of the variables, it also succeeds on a server that lacks them. It uses no table. */
    private static final String QUERY =
            "SHOW VARIABLES WHERE Variable_name IN ('wsrep_on', 'group_replication_single_primary_mode')";

    private static final Map<String, String> CLUSTERS = Map.of(
            "wsrep_on=ON", "Galera",
            "group_replication_single_primary_mode=OFF", "multi-primary Group Replication");

    private MultiWriterCluster() {}

    /** Returns the kind of the cluster, for messages. */
    public static Optional<String> of(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet variables = statement.executeQuery(QUERY)) {
            while (variables.next()) {
                String cluster = CLUSTERS.get(variables.getString(1) + "=" + variables.getString(2));
                if (cluster != null) {
                    return Optional.of(cluster);
                }
            }
            return Optional.empty();
        }
    }
}
