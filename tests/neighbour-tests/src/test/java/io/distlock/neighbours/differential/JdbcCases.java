package io.distlock.neighbours.differential;

import static org.springframework.transaction.annotation.Propagation.MANDATORY;
import static org.springframework.transaction.annotation.Propagation.NESTED;
import static org.springframework.transaction.annotation.Propagation.NEVER;
import static org.springframework.transaction.annotation.Propagation.NOT_SUPPORTED;
import static org.springframework.transaction.annotation.Propagation.REQUIRES_NEW;
import static org.springframework.transaction.annotation.Propagation.SUPPORTS;

import io.distlock.devservers.DatabaseServer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.core.simple.SimpleJdbcInsert;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** The cases of Spring's transaction management and JDBC support. */
final class JdbcCases {

    private JdbcCases() {}

    static List<Case> propagations() {
        return List.of(
                Case.of("commit", w -> w.bean(Services.class).transactional(() -> {
                    w.synchronize("a");
                    w.insert("a");
                    w.readNames();
                })),
                Case.of("rollback", w -> w.bean(Services.class).transactional(() -> {
                    w.synchronize("a");
                    w.insert("a");
                    w.decline();
                })),
                Case.of("noRollbackFor", w -> w.bean(Services.class).tolerant(() -> {
                    w.insert("a");
                    w.decline();
                })),
                Case.of("setRollbackOnly", w -> w.template().executeWithoutResult(status -> {
                    w.synchronize("a");
                    w.insert("a");
                    status.setRollbackOnly();
                })),
                Case.of(
                        "caught failure of a participating method",
                        w -> w.required(() -> {
                            w.synchronize("a");
                            w.insert("a");
                            w.attempt(() -> w.required(w::decline));
                        })),
                Case.of("failed statement between two commits", w -> {
                    w.required(() -> w.insert("a"));
                    w.attempt(() -> w.required(() -> {
                        w.insert("b");
                        w.insert("a");
                    }));
                    w.required(() -> w.insert("c"));
                }),
                Case.of(
                        "REQUIRES_NEW outlasts a rollback",
                        w -> w.required(() -> {
                            w.insert("a");
                            w.in(REQUIRES_NEW, () -> {
                                w.synchronize("independent");
                                w.insert("independent");
                                w.readNames();
                            });
                            w.decline();
                        })),
                Case.of(
                        "REQUIRES_NEW rolls back alone",
                        w -> w.required(() -> {
                            w.insert("a");
                            w.attempt(() -> w.in(REQUIRES_NEW, () -> {
                                w.insert("independent");
                                w.decline();
                            }));
                            w.insert("b");
                        })),
                Case.of(
                        "REQUIRED inside NOT_SUPPORTED",
                        w -> w.required(() -> {
                            w.insert("a");
                            w.in(NOT_SUPPORTED, () -> w.required(() -> w.insert("independent")));
                            w.insert("b");
                        })),
                Case.of("MANDATORY", w -> {
                    w.required(() -> w.in(MANDATORY, () -> w.insert("a")));
                    w.in(MANDATORY, () -> w.insert("b"));
                }),
                Case.of("NEVER in a transaction", w -> w.required(() -> w.in(NEVER, () -> w.insert("a")))),
                Case.of("NESTED without a transaction", w -> w.in(NESTED, () -> w.insert("a"))));
    }

    static List<Case> savepoints() {
        return List.of(
                Case.of(
                        "NESTED",
                        w -> w.required(() -> {
                            w.insert("a");
                            w.attempt(() -> w.in(NESTED, () -> {
                                w.insert("b");
                                w.insert("a");
                            }));
                            w.in(NESTED, () -> w.insert("c"));
                        })),
                Case.of("savepoint before the first statement", w -> w.template()
                        .executeWithoutResult(status -> {
                            Object savepoint = status.createSavepoint();
                            w.insert("a");
                            status.rollbackToSavepoint(savepoint);
                            w.insert("b");
                        })));
    }

    static List<Case> settings() {
        return List.of(
                Case.of(
                        "driver property",
                        w -> w.required(
                                () -> w.result(w.jdbc().queryForObject(Stacks.DRIVER_SETTING_QUERY, String.class)))),
                Case.of("expired timeout", w -> w.with(template -> template.setTimeout(0), status -> w.insert("a"))),
                Case.of(
                        "timeout reaches the statement",
                        w -> w.with(template -> template.setTimeout(3600), status -> {
                            w.insert("a");
                            w.result(w.jdbc().execute((Statement statement) -> statement.getQueryTimeout() > 3000));
                        })),
                Case.of("read-only around a write", w -> {
                    w.with(template -> template.setReadOnly(true), status -> w.readNames());
                    w.required(() -> w.insert("a"));
                    w.with(template -> template.setReadOnly(true), status -> w.readNames());
                }));
    }

    /** MariaDB's driver makes the session read-only, but a branch accepts the write, as it always has for released programs. */
    static List<Case> readOnlyWrite() {
        return DatabaseServer.isMariaDb()
                ? List.of()
                : List.of(Case.of(
                        "write in a read-only transaction",
                        w -> w.with(template -> template.setReadOnly(true), status -> w.insert("a"))));
    }

    /** Drivers set the level for the session, which a pooler in transaction mode does not keep. */
    static List<Case> isolation() {
        return DatabaseServer.isPostgres() && !DatabaseServer.isDefault()
                ? List.of()
                : List.of(Case.of(
                        "isolation level",
                        w -> w.with(
                                template -> template.setIsolationLevel(Connection.TRANSACTION_SERIALIZABLE), status -> {
                                    w.insert("a");
                                    w.result(w.jdbc().execute((ConnectionCallback<Integer>) connection -> connection
                                            .unwrap(RecordingDriver.Physical.class)
                                            .connection()
                                            .getTransactionIsolation()));
                                })));
    }

    /** A pooler in transaction mode does not keep the schema either. */
    static List<Case> localSettings() {
        String current = "SELECT concat(current_setting('app.tenant', true), ' in ', current_schema())";
        return !DatabaseServer.isPostgres()
                ? List.of()
                : List.of(Case.of("SET LOCAL ends with its transaction", w -> {
                    w.required(() -> {
                        w.insert("a");
                        w.jdbc().execute("SET LOCAL search_path = information_schema");
                        w.result(w.jdbc()
                                .queryForObject("SELECT set_config('app.tenant', ?, true)", String.class, "acme"));
                        w.result(w.jdbc().queryForObject(current, String.class));
                    });
                    w.required(() -> w.result(w.jdbc().queryForObject(current, String.class)));
                }));
    }

    static List<Case> schemas() {
        return DatabaseServer.isPostgres() && !DatabaseServer.isDefault()
                ? List.of()
                : List.of(
                        Case.of("schema of one connection", w -> {
                            w.required(() -> w.insert("a"));
                            inOtherSchema(w, connection -> {
                                w.required(() -> w.insert("b"));
                                w.result(schemaOf(connection));
                            });
                        }),
                        Case.of("schema outlasts a rollback", w -> {
                            w.required(() -> w.insert("a"));
                            inOtherSchema(w, connection -> {
                                w.required(w::readNames);
                                connection.setAutoCommit(false);
                                w.result(schemaOf(connection));
                                connection.rollback();
                                connection.setAutoCommit(true);
                                w.result(schemaOf(connection));
                            });
                        }));
    }

    /** Connector/J rejects the manager's statement on a read-only connection, also without distlock. */
    static List<Case> enforcedReadOnly() {
        if (!DatabaseServer.isPostgres()) {
            return List.of();
        }
        return List.of(Case.of("manager that enforces read-only", w -> {
            DataSourceTransactionManager manager = w.bean(DataSourceTransactionManager.class);
            manager.setEnforceReadOnly(true);
            try {
                w.required(w::readNames);
                w.with(template -> template.setReadOnly(true), status -> w.readNames());
                w.required(() -> w.insert("a"));
            } finally {
                manager.setEnforceReadOnly(false);
            }
        }));
    }

    static void selectSchema(Connection connection, String name) throws SQLException {
        if (DatabaseServer.isPostgres()) {
            connection.setSchema(name);
        } else {
            connection.setCatalog(name);
        }
    }

    private static void inOtherSchema(Work work, Work.ConnectionUser user) {
        work.connection(connection -> {
            connection.setAutoCommit(true);
            String original = schemaOf(connection);
            selectSchema(connection, "information_schema");
            try {
                user.use(connection);
            } finally {
                selectSchema(connection, original);
            }
        });
    }

    private static String schemaOf(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(
                        DatabaseServer.isPostgres() ? "SELECT current_schema()" : "SELECT database()")) {
            return row.next() ? row.getString(1) : "";
        }
    }

    static List<Case> listeners() {
        return List.of(
                Case.of("event listeners", w -> w.required(() -> w.context().publishEvent(new Services.Written(w)))),
                Case.of(
                        "event listeners after a rollback",
                        w -> w.required(() -> {
                            w.context().publishEvent(new Services.Written(w));
                            w.decline();
                        })),
                Case.of(
                        "failure before the commit",
                        w -> w.required(() -> {
                            w.synchronize("a");
                            w.insert("by listener");
                            w.context().publishEvent(new Services.Written(w));
                        })),
                Case.of(
                        "REQUIRES_NEW after the commit",
                        w -> w.required(() -> {
                            w.insert("a");
                            afterCommit(() -> w.in(REQUIRES_NEW, () -> {
                                w.callback("after commit: "
                                        + w.jdbc().queryForList("SELECT name FROM note ORDER BY name"));
                                w.insert("b");
                            }));
                        })),
                Case.of("callbacks of two transactions", w -> {
                            w.required(() -> w.synchronize("a"));
                            w.required(() -> w.synchronize("b"));
                        })
                        // After-callbacks wait for the distributed transaction.
                        .differs(plain -> plain.withCallbacks(
                                "a before commit",
                                "b before commit",
                                "a after commit",
                                "b after commit",
                                "a committed",
                                "b committed")),
                Case.of(
                                "failure after the commit",
                                w -> w.required(() -> {
                                    w.insert("a");
                                    afterCommit(w::decline);
                                }))
                        // For the same reason, their exceptions come from the distributed method.
                        .differs(plain -> plain.withResults("distributed: Declined")));
    }

    static List<Case> clients() {
        return List.of(
                Case.of(
                        "JdbcClient",
                        w -> w.required(() -> {
                            JdbcClient client = w.bean(JdbcClient.class);
                            w.result(client.sql("UPDATE note SET body = :body WHERE name = 'seed'")
                                    .param("body", "changed")
                                    .update());
                            w.result(client.sql("SELECT body FROM note WHERE name = 'seed' FOR UPDATE")
                                    .query(String.class)
                                    .single());
                        })),
                Case.of(
                        "batch update",
                        w -> w.required(() -> w.jdbc()
                                .batchUpdate(
                                        "INSERT INTO note (name, body) VALUES (?, 'new')",
                                        List.of(new Object[] {"a"}, new Object[] {"b"})))),
                Case.of(
                        "SimpleJdbcInsert",
                        w -> w.required(() -> new SimpleJdbcInsert(w.jdbc())
                                .withTableName("note")
                                .execute(Map.of("name", "a", "body", "new")))),
                Case.of(
                        "plain JDBC transactions",
                        w -> w.connection(connection -> {
                            connection.setAutoCommit(false);
                            try (Statement statement = connection.createStatement()) {
                                statement.executeUpdate("INSERT INTO note VALUES ('a', 'new')");
                                connection.commit();
                                statement.executeUpdate("INSERT INTO note VALUES ('b', 'new')");
                                connection.rollback();
                                statement.executeUpdate("INSERT INTO note VALUES ('c', 'new')");
                                connection.commit();
                            }
                        })),
                Case.of("connection that is closed through its result set", w -> {
                    w.required(() -> w.insert("a"));
                    w.connection(connection -> {
                        try (Statement statement = connection.createStatement();
                                ResultSet row = statement.executeQuery("SELECT name FROM note")) {
                            row.getStatement().getConnection().close();
                        }
                    });
                    w.required(() -> w.insert("b"));
                }),
                Case.of(
                        "statement that is created before another connection writes",
                        w -> w.connection(connection -> {
                            connection.setAutoCommit(true);
                            try (Statement statement = connection.createStatement()) {
                                statement.addBatch("INSERT INTO note VALUES ('a', 'new')");
                                w.required(() -> w.insert("b"));
                                statement.executeBatch();
                            }
                        })),
                Case.of(
                        "query that is reused after a write",
                        w -> w.connection(connection -> {
                            connection.setAutoCommit(true);
                            try (PreparedStatement query =
                                    connection.prepareStatement("SELECT count(*) FROM note WHERE body = ?")) {
                                query.setString(1, "new");
                                for (String name : List.of("a", "b")) {
                                    w.required(() -> w.insert(name));
                                    try (ResultSet row = query.executeQuery()) {
                                        w.result(row.next() ? row.getInt(1) : -1);
                                    }
                                }
                            }
                        })));
    }

    /** These need a pool with auto-commit. */
    static List<Case> withoutTransaction() {
        return List.of(
                Case.of("auto-commit around a transaction", w -> {
                    w.readNames();
                    w.insert("a");
                    w.required(() -> w.insert("b"));
                    w.insert("c");
                    w.readNames();
                }),
                Case.of("SUPPORTS and NEVER", w -> {
                    w.in(SUPPORTS, () -> w.insert("a"));
                    w.in(NEVER, () -> w.insert("b"));
                }),
                Case.of(
                        "NOT_SUPPORTED",
                        w -> w.required(() -> {
                            w.insert("a");
                            w.in(NOT_SUPPORTED, () -> w.insert("independent"));
                            w.decline();
                        })),
                Case.of("NOT_SUPPORTED between auto-committed statements", w -> {
                    w.insert("a");
                    w.in(NOT_SUPPORTED, () -> w.insert("independent"));
                    w.insert("b");
                }),
                Case.of("write for each row of a query", w -> w.jdbc().query("SELECT name FROM note", row -> {
                    w.insert("copy of " + row.getString(1));
                })),
                Case.of("failure of the first statement", w -> {
                    w.attempt(() -> w.insert("seed"));
                    w.insert("a");
                }),
                Case.of("failure of a later statement", w -> {
                            w.insert("a");
                            w.attempt(() -> w.insert("seed"));
                        })
                        // PostgreSQL aborts the branch, and a savepoint for each statement would double the round
                        // trips.
                        .differs(plain -> DatabaseServer.isPostgres()
                                ? plain.withRows()
                                        .withResults(
                                                "DuplicateKeyException", "distributed: UnexpectedRollbackException")
                                : plain));
    }

    /** Only for pools whose metadata returns the pooled connection. */
    static List<Case> metadata() {
        return List.of(Case.of("connection that is closed through its metadata", w -> {
            w.required(() -> w.insert("a"));
            w.connection(connection -> connection.getMetaData().getConnection().close());
            w.required(() -> w.insert("b"));
        }));
    }

    static List<Case> routes() {
        return List.of(
                Case.of("transactions in two databases", w -> {
                    w.required(() -> w.insert("a"));
                    Work.routed(Stacks.SECOND, () -> w.required(() -> w.insert("b")));
                    w.required(w::readNames);
                }),
                Case.of("auto-commit in two databases", w -> {
                    Work.routed(Stacks.SECOND, () -> w.insert("a"));
                    w.insert("b");
                    Work.routed(Stacks.SECOND, w::readNames);
                }),
                Case.of("rollback in one of two databases", w -> {
                    w.required(() -> w.insert("a"));
                    Work.routed(
                            Stacks.SECOND,
                            () -> w.required(() -> {
                                w.insert("b");
                                w.decline();
                            }));
                }),
                Case.of(
                        "route chosen inside a transaction",
                        w -> w.required(() -> {
                            Work.routed(Stacks.SECOND, () -> w.insert("a"));
                            w.insert("b");
                        })),
                Case.of(
                        "REQUIRES_NEW in another database",
                        w -> w.required(() -> {
                            w.insert("a");
                            Work.routed(Stacks.SECOND, () -> w.in(REQUIRES_NEW, () -> w.insert("independent")));
                        })));
    }

    private static void afterCommit(Runnable code) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                code.run();
            }
        });
    }
}
