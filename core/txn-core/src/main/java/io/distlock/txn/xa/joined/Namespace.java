package io.distlock.txn.xa.joined;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.jdbc.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The catalog and schema of a borrowed connection. The handles of a branch share one connection, so each selects its own before it uses it.
 * Sends nothing unless a handle has changed them. As thread-safe as the connection.
 */
final class Namespace {

    private final Connection connection;

    private @Nullable String catalog;
    private @Nullable String schema;
    private @Nullable Original original;
    private boolean isSchemaUncertain;

    /** @param schema on PostgreSQL, the whole search path, which {@code setSchema} replaces with one schema */
    private record Original(@Nullable String catalog, @Nullable String schema, boolean isPostgres) {}

    Namespace(Connection connection) {
        this.connection = connection;
    }

    /** Null selects what the connection was borrowed with. */
    void select(@Nullable String wantedCatalog, @Nullable String wantedSchema) throws SQLException {
        if (!Objects.equals(wantedCatalog, catalog)) {
            String first = original().catalog();
            if (wantedCatalog != null || first != null) {
                connection.setCatalog(wantedCatalog != null ? wantedCatalog : first);
            }
            catalog = wantedCatalog;
        }
        if (isSchemaUncertain || !Objects.equals(wantedSchema, schema)) {
            Original first = original();
            if (wantedSchema != null) {
                connection.setSchema(wantedSchema);
            } else if (first.isPostgres()) {
                setSearchPath(first.schema());
            } else if (first.schema() != null) {
                connection.setSchema(first.schema());
            }
            schema = wantedSchema;
            isSchemaUncertain = false;
        }
    }

    boolean wasChanged() {
        return original != null;
    }

    /** PostgreSQL undoes a change of the schema with a rollback. */
    void mayHaveRolledBack() {
        isSchemaUncertain = original != null && original.isPostgres();
    }

    private Original original() throws SQLException {
        if (original == null) {
            boolean isPostgres = DatabaseProduct.POSTGRESQL.isBehind(connection);
            original = new Original(
                    connection.getCatalog(),
                    isPostgres ? Sql.text(connection, "SHOW search_path", 1) : connection.getSchema(),
                    isPostgres);
        }
        return original;
    }

    private void setSearchPath(@Nullable String path) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement("SELECT set_config('search_path', ?, false)")) {
            statement.setString(1, path);
            statement.execute();
        }
    }
}
