package io.distlock.txn.autoconfigure.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.alibaba.druid.pool.DruidDataSource;
import io.distlock.concurrent.Waits;
import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.messaging.MessageTable;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.PessimisticLockingFailureException;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionTemplate;

/** Messages follow the rollbacks that Spring does not report, and detecting those disturbs no correct program. */
class UnreportedRollbackIT extends AbstractMessagesIT {

    /** The rollbacks that Spring does not report to synchronizations. */
    enum DirectRollback {
        SAVEPOINT,
        SQL,
        WHOLE;

        void undo(ApplicationContext context, Runnable work) {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                Savepoint savepoint = connection.setSavepoint();
                jdbc.execute("SAVEPOINT Part");
                work.run();
                switch (this) {
                    case SAVEPOINT -> connection.rollback(savepoint);
                    case SQL -> jdbc.execute("ROLLBACK TO SAVEPOINT part");
                    case WHOLE -> connection.rollback();
                }
                return true;
            });
        }
    }

    /** InnoDB rolls the victim back, and runs its later statements in a new transaction. */
    @ParameterizedTest
    @CsvSource({
        "distlock.txn.xa.enabled=false, REQUIRED",
        "distlock.txn.xa.enabled=false, NESTED",
        "distlock.txn.services=orders, REQUIRED"
    })
    void victimOfAnIgnoredDeadlockSendsNothing(String mode, Propagation ofSender) {
        ServiceDatabase database = database();
        database.jdbc().execute("INSERT INTO ordered_stock VALUES (2, 0)");
        instance(database).withPropertyValues(mode).run(context -> {
            assertThatExceptionOfType(RuntimeException.class)
                    .isThrownBy(() -> local(context, () -> {
                        TransactionTemplate sender =
                                new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
                        sender.setPropagationBehavior(ofSender.value());
                        sender.executeWithoutResult(status -> send(context, "victim"));
                        loseDeadlock(context);
                    }));
            local(context, () -> send(context, "later"));

            await().atMost(TestTimeout.LIMIT).until(() -> broker.delivered.contains("later"));
            assertThat(broker.delivered).doesNotContain("victim");
        });
    }

    @ParameterizedTest
    @EnumSource
    void rollbackOnTheConnectionFailsAPlainTransactionIfItUndoesASend(DirectRollback rollback) {
        ServiceDatabase database = database();
        instance(database).run(context -> {
            for (boolean isFirst : List.of(true, false)) {
                assertThatExceptionOfType(RuntimeException.class)
                        .isThrownBy(() -> local(context, () -> {
                            if (!isFirst) {
                                send(context, "earlier");
                            }
                            rollback.undo(context, () -> send(context, "undone"));
                            context.getBean(JdbcTemplate.class).update(LOCK_ROW);
                            send(context, "later");
                        }))
                        .withMessageContaining("set savepoints through Spring");
            }
            local(context, () -> send(context, "next"));

            assertDelivered("next");
            assertThat(broker.delivered).containsOnly("next");
            assertThat(database.jdbc().queryForObject("SELECT pieces FROM ordered_stock", Integer.class))
                    .isZero();
        });
    }

    @ParameterizedTest
    @EnumSource
    void rollbackOnAJoinedConnectionWithdrawsItsMessages(DirectRollback rollback) {
        instance(database()).withPropertyValues("distlock.txn.services=orders").run(context -> {
            distributed(context, () -> {
                local(context, () -> send(context, "committed"));
                local(context, () -> {
                    send(context, "earlier");
                    rollback.undo(context, () -> send(context, "undone"));
                    rollback.undo(context, () -> send(context, "undone"));
                    send(context, "later");
                });
            });

            if (rollback == DirectRollback.WHOLE) {
                assertDelivered("committed", "later");
            } else {
                assertDelivered("committed", "earlier", "later");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void savepointsAndCommitsOnTheConnectionPassIfTheyUndoNoSend(boolean isDistributed) {
        ServiceDatabase database = database();
        instance(database).withPropertyValues("distlock.txn.services=orders").run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            Runnable commit = () -> jdbc.execute((ConnectionCallback<Boolean>) connection -> {
                connection.commit();
                return true;
            });
            Runnable work = () -> local(context, () -> {
                send(context, "first");
                DirectRollback.SAVEPOINT.undo(context, () -> jdbc.update(LOCK_ROW));
                commit.run();
                send(context, "second");
                DirectRollback.SQL.undo(context, () -> jdbc.update(LOCK_ROW));
                send(context, "third");
                commit.run();
            });

            if (isDistributed) {
                distributed(context, work);
            } else {
                work.run();
            }

            assertDelivered("first", "second", "third");
            awaitNone(database, MessageTable.NAME);
        });
    }

    /** On MySQL, a savepoint replaces an earlier one of its name. */
    @Test
    void joinedConnectionFollowsQuotedAndRepeatedSavepointNames() {
        instance(database()).withPropertyValues("distlock.txn.services=orders").run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            String name = DatabaseServer.isPostgres() ? "\"Line 1\"" : "`Line 1`";
            String inner = DatabaseServer.isPostgres() ? name : "part";

            distributed(
                    context,
                    () -> local(context, () -> {
                        send(context, "first");
                        jdbc.execute("SAVEPOINT " + name);
                        send(context, "undone");
                        jdbc.execute("SAVEPOINT " + inner);
                        jdbc.execute("RELEASE SAVEPOINT " + inner);
                        jdbc.execute("ROLLBACK TO " + name);
                        send(context, "second");
                    }));

            assertDelivered("first", "second");
        });
    }

    @Test
    void messageThatSpringWithdrewBeforeADirectCommitHidesNoLaterRollback() {
        instance(database()).run(context -> {
            TransactionTemplate nested = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            assertThatExceptionOfType(RuntimeException.class)
                    .isThrownBy(() -> local(context, () -> {
                        send(context, "first");
                        nested.executeWithoutResult(status -> {
                            send(context, "withdrawn");
                            status.setRollbackOnly();
                        });
                        context.getBean(JdbcTemplate.class).execute("COMMIT");
                        DirectRollback.WHOLE.undo(context, () -> send(context, "undone"));
                    }))
                    .withMessageContaining("set savepoints through Spring");
        });
    }

    /** Only PostgreSQL rejects statements after a failed one. */
    @Test
    void messageIsDeliveredOnlyIfItsSendSucceeds() {
        instance(database()).run(context -> {
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);

            local(context, () -> {
                DirectRollback.SAVEPOINT.undo(context, () -> {
                    assertThat(catchThrowable(() -> jdbc.update("INSERT INTO ordered_stock VALUES (1, 0)")))
                            .isNotNull();
                    if (DatabaseServer.isPostgres()) {
                        assertThat(catchThrowable(() -> send(context, "failed")))
                                .isNotNull();
                    }
                });
                send(context, "later");
            });

            assertDelivered("later");
        });
    }

    @Test
    void tablesAreCreatedAndWrittenBehindDruidsWallFilter() throws SQLException {
        DruidDataSource pool = new DruidDataSource();
        ServiceDatabase database = database();
        pool.setUrl(database.url());
        if (DatabaseServer.isPostgres()) {
            pool.setUsername("postgres");
        }
        pool.setFilters("wall");

        instance(database).withBean(DataSource.class, () -> pool).run(context -> {
            local(context, () -> {
                send(context, "first");
                send(context, "second");
            });

            assertDelivered("first", "second");
        });
    }

    @Test
    void savepointsAroundTheFirstMessageAreNoRollback() {
        ServiceDatabase database = database();
        instance(database).run(context -> {
            TransactionTemplate nested = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            local(context, () -> {
                nested.executeWithoutResult(status -> {
                    send(context, "withdrawn");
                    status.setRollbackOnly();
                });
                nested.executeWithoutResult(status -> send(context, "first"));
                nested.executeWithoutResult(status -> {
                    send(context, "withdrawn");
                    status.setRollbackOnly();
                });
                send(context, "second");
            });

            assertDelivered("first", "second");
            assertThat(broker.delivered).doesNotContain("withdrawn");
            awaitNone(database, MessageTable.NAME);
        });
    }

    @Test
    void sendingLeavesTheLastGeneratedIdAndAnOpenResultAlone() {
        ServiceDatabase database = database();
        boolean isPostgres = DatabaseServer.isPostgres();
        database.jdbc().execute("CREATE TABLE generated_id (id SERIAL, note INT)");
        database.jdbc().update("INSERT INTO generated_id (note) VALUES (1), (2)");
        instance(database).run(context -> {
            JdbcTemplate jdbc =
                    new JdbcTemplate(context.getBean(JdbcTemplate.class).getDataSource());

            local(context, () -> {
                jdbc.update("INSERT INTO generated_id (note) VALUES (3)");
                send(context, "placed");
                assertThat(jdbc.queryForObject(isPostgres ? "SELECT lastval()" : "SELECT LAST_INSERT_ID()", Long.class))
                        .isEqualTo(3);
            });
            local(
                    context,
                    () -> jdbc.query(
                            connection -> {
                                PreparedStatement select =
                                        connection.prepareStatement("SELECT note FROM generated_id ORDER BY id");
                                select.setFetchSize(
                                        connection.getMetaData().getDriverName().startsWith("MySQL")
                                                ? Integer.MIN_VALUE
                                                : 1);
                                return select;
                            },
                            (RowCallbackHandler) row -> send(context, row.getString(1))));

            await().atMost(TestTimeout.LIMIT)
                    .until(() -> broker.delivered.containsAll(List.of("placed", "1", "2", "3")));
        });
    }

    @Test
    void withdrawnFirstMessageBlocksNoOtherSender() {
        instance(database()).run(context -> {
            TransactionTemplate nested = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            local(context, () -> {
                context.getBean(JdbcTemplate.class).update(LOCK_ROW);
                nested.executeWithoutResult(status -> {
                    send(context, "withdrawn");
                    status.setRollbackOnly();
                });
                send(context, "kept");
                inBackground(new CompletableFuture<>(), () -> local(context, () -> send(context, "other")));
                await().atMost(TestTimeout.LIMIT).until(() -> broker.delivered.contains("other"));
            });

            assertDelivered("other", "kept");
        });
    }

    /** InnoDB chooses the transaction with fewer changes, and PostgreSQL the one that checks first. */
    private static void loseDeadlock(ApplicationContext context) {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        String lockOtherRow = "UPDATE ordered_stock SET pieces = pieces + 1 WHERE id = 2";
        CompletableFuture<Void> locked = new CompletableFuture<>();
        jdbc.update(LOCK_ROW);
        inBackground(
                new CompletableFuture<>(),
                () -> local(context, () -> {
                    if (DatabaseServer.isPostgres()) {
                        jdbc.execute("SET LOCAL deadlock_timeout = '1h'");
                    }
                    IntStream.range(3, 50).forEach(id -> jdbc.update("INSERT INTO ordered_stock VALUES (?, 0)", id));
                    jdbc.update(lockOtherRow);
                    locked.complete(null);
                    jdbc.update(LOCK_ROW);
                }));
        Waits.join(locked);
        if (DatabaseServer.isPostgres()) {
            await().pollInSameThread().atMost(TestTimeout.LIMIT).until(() -> !jdbc.queryForList(
                            "SELECT 1 FROM pg_locks WHERE NOT granted")
                    .isEmpty());
        }
        assertThatExceptionOfType(PessimisticLockingFailureException.class).isThrownBy(() -> jdbc.update(lockOtherRow));
    }
}
