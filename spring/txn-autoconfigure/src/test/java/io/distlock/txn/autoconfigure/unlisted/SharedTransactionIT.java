package io.distlock.txn.autoconfigure.unlisted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.TransactionRequiredException;
import jakarta.persistence.Version;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The branch stays open between the methods that use it. No write in it is lost or committed early, whichever code makes it. */
class SharedTransactionIT {

    private static final String NO_BEAN = "no bean";
    private static final String ADD_TEN = "UPDATE account SET balance = balance + 10";

    private static DatabaseServer server;

    private final ServiceDatabase database = ServiceDatabase.create(server, server.platform());

    @BeforeAll
    static void start() {
        server = DatabaseServer.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jpa", "jdbc"})
    void writesAfterAReadOnlyMethodCommit(String manager) {
        run(bank -> {
            bank.distributed(() -> {
                bank.read(manager);
                bank.add(1);
                bank.write(NO_BEAN, () -> bank.add(10));
            });

            assertThat(balances()).containsExactly(111);
        });
    }

    @Test
    void writeAfterAReadOnlyMethodRollsBackWithAnException() {
        run(bank -> {
            bank.rollBack(() -> {
                bank.read("jdbc");
                bank.add(1);
            });

            assertThat(balances()).containsExactly(100);
        });
    }

    @Test
    void failedCommitAfterAReadOnlyMethodRollsTheTransactionBack() {
        run(bank -> {
            database.jdbc().execute("ALTER TABLE account ADD UNIQUE (balance) DEFERRABLE INITIALLY DEFERRED");

            assertThatExceptionOfType(TransactionRolledBackException.class)
                    .isThrownBy(() -> bank.distributed(() -> {
                        bank.read("jdbc");
                        bank.jdbc.update("INSERT INTO account VALUES (2, 100, 0)");
                    }));
        });
    }

    @Test
    void writeThatTheDatabaseDiscardsAfterAnIgnoredErrorFailsTheCommit() {
        run(bank -> assertThatExceptionOfType(TransactionRolledBackException.class)
                .isThrownBy(() -> bank.distributed(() -> {
                    bank.read("jdbc");
                    bank.add(1);
                    assertThatExceptionOfType(DuplicateKeyException.class)
                            .isThrownBy(() -> bank.jdbc.update("INSERT INTO account VALUES (1, 0, 0)"));
                }))
                .withMessageContaining(JoinedProblem.FAILED_STATEMENT.tag()));
    }

    @Test
    void lostConnectionDoesNotReportASuccess() {
        run(bank -> {
            assertThatException()
                    .isThrownBy(() -> bank.distributed(() -> {
                        bank.read("jdbc");
                        bank.add(1);
                        Integer session = bank.jdbc.queryForObject("SELECT pg_backend_pid()", Integer.class);
                        database.jdbc().execute("SELECT pg_terminate_backend(%d, 60000)".formatted(session));
                    }));

            assertThat(balances()).containsExactly(100);
        });
    }

    @Test
    void entityThatIsPersistedAfterAReadOnlyMethodIsStored() {
        run(bank -> {
            bank.distributed(() -> {
                bank.read("jpa");
                bank.entities.persist(new Account(2));
            });

            assertThat(balances()).containsExactly(100, 0);
        });
    }

    @Test
    void changeInsideAReadOnlyMethodIsNotStored() {
        run(bank -> {
            bank.distributed(() -> {
                bank.read("jpa", () -> bank.account().balance = 0);
                bank.write("jpa", () -> bank.entities.createQuery(ADD_TEN).executeUpdate());
            });

            assertThat(balances()).containsExactly(110);
        });
    }

    @Test
    void flushPrecedesABulkUpdateAfterAReadOnlyMethod() {
        run(bank -> {
            for (boolean isNative : List.of(false, true)) {
                for (boolean clears : List.of(false, true)) {
                    database.jdbc().update("UPDATE account SET balance = 100");

                    bank.distributed(() -> {
                        bank.read("jpa");
                        bank.account().balance = 3;
                        bank.write("jpa", () -> {
                            (isNative ? bank.entities.createNativeQuery(ADD_TEN) : bank.entities.createQuery(ADD_TEN))
                                    .executeUpdate();
                            if (clears) {
                                bank.entities.clear();
                            }
                        });
                    });

                    assertThat(balances())
                            .as("native %s, clears %s", isNative, clears)
                            .containsExactly(13);
                }
            }
        });
    }

    @Test
    void flushPrecedesAQueryAfterARemoveOrPersist() {
        run(bank -> {
            bank.distributed(() -> {
                bank.read("jpa");
                bank.entities.remove(bank.account());
                bank.read("jpa", () -> assertThat(bank.accounts()).isEmpty());
                bank.write("jpa", () -> {});
            });
            bank.distributed(() -> {
                bank.read("jpa");
                bank.entities.persist(new Account(2));
                bank.read("jpa", () -> assertThat(bank.accounts()).hasSize(1));
                bank.write("jpa", () -> {});
            });

            assertThat(balances()).containsExactly(0);
        });
    }

    @Test
    void flushDoesNotStoreWhatAReadOnlyMethodPersistsOrRemoves() {
        run(bank -> {
            bank.distributed(() -> {
                bank.read("jpa", () -> {
                    bank.account().balance = 0;
                    bank.entities.persist(new Account(2));
                    bank.accounts();
                });
                bank.read("jpa", bank::accounts);
            });
            bank.distributed(() -> bank.read("jpa", () -> bank.entities.remove(bank.account())));

            assertThat(balances()).containsExactly(100);
        });
    }

    @Test
    void bulkUpdateOfAnotherTableDoesNotStoreAChildForDisplay() {
        run(bank -> {
            bank.jdbc.execute("CREATE TABLE card (id INT PRIMARY KEY, spare_id INT)");
            bank.jdbc.execute("INSERT INTO card VALUES (1, NULL)");

            bank.distributed(() -> {
                bank.read("jpa", () -> bank.entities.find(Card.class, 1).spare = new Card());
                bank.write("jpa", () -> bank.entities.createQuery(ADD_TEN).executeUpdate());
            });

            assertThat(bank.jdbc.queryForList("SELECT id FROM card")).hasSize(1);
            assertThat(balances()).containsExactly(110);
        });
    }

    @Test
    void bulkUpdateNeedsAWritingMethodAsInPlainSpring() {
        run(bank -> {
            Runnable update = () -> bank.entities.createQuery(ADD_TEN).executeUpdate();

            assertThatException().isThrownBy(() -> bank.distributed(() -> bank.read("jpa", update)));
            assertThatExceptionOfType(TransactionRequiredException.class)
                    .isThrownBy(() -> bank.distributed(() -> {
                        bank.read("jpa");
                        update.run();
                    }));

            assertThat(balances()).containsExactly(100);
        });
    }

    @Test
    void referenceIsRemovedOnlyOutsideReadOnlyMethods() {
        run(bank -> {
            bank.jdbc.execute("CREATE TABLE card (id INT PRIMARY KEY, spare_id INT)");
            bank.jdbc.execute("INSERT INTO card VALUES (1, NULL)");
            Runnable remove = () -> bank.entities.remove(bank.entities.getReference(Card.class, 1));

            bank.distributed(() -> bank.read("jpa", remove));
            assertThat(bank.jdbc.queryForList("SELECT id FROM card")).hasSize(1);

            bank.distributed(() -> {
                bank.read("jpa", remove);
                bank.entities.clear();
                remove.run();
            });
            assertThat(bank.jdbc.queryForList("SELECT id FROM card")).isEmpty();
        });
    }

    @Test
    void writesOutsideMethodsKeepTheirEffectAcrossQueries() {
        run(bank -> {
            bank.distributed(() -> {
                bank.read("jpa");
                bank.add(10);
                bank.account().balance += 1;
                bank.accounts();
            });
            bank.distributed(() -> {
                bank.read("jpa", () -> bank.entities.persist(new Account(3)));
                bank.entities.clear();
                Account opened = new Account(2);
                bank.entities.persist(opened);
                bank.accounts();
                opened.balance = 7;
            });

            assertThat(balances()).containsExactly(111, 7);
        });
    }

    @Test
    void caughtFailureOfAManagerThatIsNoBeanInAJpaMethodKeepsTheLaterWrite() {
        run(bank -> {
            bank.distributed(() -> bank.write("jpa", () -> {
                assertThatIllegalStateException()
                        .isThrownBy(() -> bank.write(NO_BEAN, () -> {
                            throw new IllegalStateException("declined");
                        }));
                bank.add(10);
            }));

            assertThat(balances()).containsExactly(110);
        });
    }

    @Test
    void jdbcManagerSeesAndKeepsTheChangesOfAJpaMethod() {
        run(bank -> {
            bank.distributed(() -> {
                bank.write("jpa", () -> bank.account().balance += 100);
                bank.write("jdbc", () -> bank.add(10));
            });

            assertThat(balances()).containsExactly(210);
        });
    }

    @Test
    void jpaMethodSeesTheChangesOfAJdbcManager() {
        run(bank -> {
            bank.distributed(() -> {
                bank.write("jpa", bank::account);
                bank.write("jdbc", () -> bank.add(10));
                bank.write("jpa", () -> bank.account().balance += 1);
            });

            assertThat(balances()).containsExactly(111);
        });
    }

    @Test
    void nestedJdbcMethodsHaveSavepointsInAJpaTransaction() {
        run(bank -> {
            TransactionTemplate nested = bank.template("jdbc");
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);

            bank.distributed(() -> {
                bank.read("jpa");
                nested.executeWithoutResult(status -> bank.add(10));
                nested.executeWithoutResult(status -> {
                    bank.add(1);
                    status.setRollbackOnly();
                });
            });

            assertThat(balances()).containsExactly(110);
        });
    }

    @Test
    void managerThatIsNoBeanDoesNotCommitTheJpaTransaction() {
        run(bank -> {
            bank.rollBack(() -> {
                bank.read("jpa");
                bank.write("jdbc", () -> bank.add(10));
                bank.write(NO_BEAN, () -> bank.add(1));
            });

            assertThat(balances()).containsExactly(100);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"jpa", "jdbc"})
    void rollbackOfAManagerThatIsNoBeanUndoesOnlyItsWork(String manager) {
        run(bank -> {
            bank.distributed(() -> {
                bank.write(manager, () -> bank.add(10));
                bank.template(NO_BEAN).executeWithoutResult(status -> {
                    bank.add(1);
                    status.setRollbackOnly();
                });
            });

            assertThat(balances()).containsExactly(110);
        });
    }

    @Test
    void firstWriteInsideATransactionOfAManagerThatIsNoBeanJoins() {
        run(bank -> {
            bank.distributed(() -> bank.write(NO_BEAN, () -> bank.write("jdbc", () -> bank.add(1))));
            bank.rollBack(() -> {
                bank.write(NO_BEAN, () -> bank.write("jdbc", () -> bank.add(1)));
                bank.write("jdbc", () -> bank.add(10));
            });

            assertThat(balances()).containsExactly(101);
        });
    }

    @Test
    void caughtFailuresAfterAReadOnlyMethodDoNotRollBack() {
        run(bank -> {
            bank.distributed(() -> {
                bank.read("jpa");
                assertThatException().isThrownBy(() -> bank.entities.createQuery("FROM unknown"));
            });
            bank.distributed(() -> {
                bank.read("jpa");
                assertThatException()
                        .isThrownBy(() ->
                                bank.write(NO_BEAN, () -> bank.jdbc.update("INSERT INTO account VALUES (1, 0, 0)")));
                bank.write("jpa", () -> bank.account().balance = 5);
            });

            assertThat(balances()).containsExactly(5);
        });
    }

    @Test
    void queryFlushesOnceAWritingMethodHasJoined() {
        run(bank -> bank.distributed(() -> {
            bank.read("jpa");
            bank.write("jpa", () -> {
                bank.account().balance = 5;
                assertThat(bank.entities
                                .createQuery("SELECT a.balance FROM account a", Integer.class)
                                .getResultList())
                        .containsExactly(5);
            });
        }));
    }

    @Test
    void jpaWriteInsideANestedJdbcMethodFailsAsInPlainSpring() {
        run(bank -> {
            TransactionTemplate nested = bank.template("jdbc");
            nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
            Runnable work = () -> nested.executeWithoutResult(status -> bank.write("jpa", bank::account));

            assertThatThrownBy(work::run).hasStackTraceContaining("Already value");
            assertThatThrownBy(() -> bank.distributed(work)).hasStackTraceContaining("Already value");
        });
    }

    @Test
    void readInsideATransactionOfAManagerThatIsNoBeanStaysInIt() {
        run(bank -> {
            bank.distributed(() -> bank.write(NO_BEAN, () -> {
                bank.read("jdbc");
                bank.add(1);
            }));

            assertThat(balances()).containsExactly(101);
        });
    }

    @Test
    void versionConflictAtTheCommitIsARollback() {
        run(bank -> assertThatException()
                .isThrownBy(() -> bank.distributed(() -> bank.write("jpa", () -> {
                    bank.entities.lock(bank.account(), LockModeType.OPTIMISTIC_FORCE_INCREMENT);
                    database.jdbc().update("UPDATE account SET version = version + 1");
                })))
                .isInstanceOf(OptimisticLockingFailureException.class));
    }

    private void run(Consumer<Bank> test) {
        database.jdbc().execute("CREATE TABLE account (id INT PRIMARY KEY, balance INT, version INT)");
        database.jdbc().update("INSERT INTO account VALUES (1, 100, 0)");
        database.instance().withUserConfiguration(Managers.class).run(context -> test.accept(new Bank(context)));
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    private List<Integer> balances() {
        return database.jdbc().queryForList("SELECT balance FROM account ORDER BY id", Integer.class);
    }

    private static final class Bank {

        final ApplicationContext context;
        final JdbcTemplate jdbc;
        final EntityManager entities;

        Bank(ApplicationContext context) {
            this.context = context;
            this.jdbc = context.getBean(JdbcTemplate.class);
            this.entities =
                    SharedEntityManagerCreator.createSharedEntityManager(context.getBean(EntityManagerFactory.class));
        }

        void distributed(Runnable work) {
            try {
                context.getBean(TransactionCoordinator.class)
                        .execute(TransactionOptions.of("pay").withTimeout(TestTimeout.LIMIT), Executors.callable(work));
            } catch (Exception e) {
                throw e instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(e);
            }
        }

        void rollBack(Runnable work) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> distributed(() -> {
                        work.run();
                        throw new IllegalStateException("declined");
                    }))
                    .withMessage("declined");
        }

        void read(String manager) {
            read(manager, () -> jdbc.execute("SELECT * FROM account"));
        }

        void read(String manager, Runnable work) {
            TransactionTemplate reading = template(manager);
            reading.setReadOnly(true);
            reading.executeWithoutResult(status -> work.run());
        }

        void write(String manager, Runnable work) {
            template(manager).executeWithoutResult(status -> work.run());
        }

        void add(int amount) {
            jdbc.update("UPDATE account SET balance = balance + ?", amount);
        }

        List<Account> accounts() {
            return entities.createQuery("FROM account", Account.class).getResultList();
        }

        Account account() {
            return entities.find(Account.class, 1);
        }

        TransactionTemplate template(String manager) {
            return new TransactionTemplate(
                    manager.equals(NO_BEAN)
                            ? new JdbcTransactionManager(context.getBean(DataSource.class))
                            : context.getBean(manager, PlatformTransactionManager.class));
        }
    }

    @Entity(name = "account")
    static class Account {

        @Id
        int id;

        int balance;

        @Version
        int version;

        Account() {}

        Account(int id) {
            this.id = id;
        }
    }

    @Entity(name = "card")
    static class Card {

        @Id
        int id;

        @ManyToOne(cascade = CascadeType.PERSIST)
        @Nullable
        Card spare;
    }

    static class Managers {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName(), Card.class.getName()));
            return factory;
        }

        @Bean
        @Primary
        JpaTransactionManager jpa(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        JdbcTransactionManager jdbc(DataSource dataSource) {
            return new JdbcTransactionManager(dataSource);
        }
    }
}
