package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.commit;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import io.distlock.txn.autoconfigure.joined.JoinedDataSourcesTests.Router;
import io.distlock.txn.autoconfigure.joined.OpenInViewTests.Account;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Entities that a distributed method uses outside any local transaction. */
@Tag("slow")
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class MethodContextsTests {

    private static final String WARNING = "JPA entity";

    private final DataSource east = accountOf("open");
    private final DataSource west = accountOf("western");
    private final Router router = new Router(east, west);
    private final JdbcTemplate jdbc = new JdbcTemplate(router);

    @Test
    void changesOnBothSidesOfAReadOnlyTransactionAreStored(CapturedOutput output) {
        inTransaction((entities, local) -> {
            Account account = query(entities);
            account.balance = 70;
            local.setReadOnly(true);
            local.executeWithoutResult(
                    status -> assertThat(query(entities).balance).isEqualTo(70));
            account.state = "paid";
        });

        assertThat(accounts(east)).containsExactly("paid 70");
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void savedChangesAreNotReportedAndLaterQueriesAreCurrent(CapturedOutput output) {
        inTransaction((entities, local) -> {
            Account account = query(entities);
            account.balance = 70;
            local.executeWithoutResult(status -> entities.merge(account));
            account.state = "paid";
            local.executeWithoutResult(status -> entities.merge(account).balance--);

            assertThat(query(entities).balance).isEqualTo(69);
        });

        assertThat(accounts(east)).containsExactly("paid 69");
        assertThat(output).doesNotContain(WARNING);
    }

    @Test
    void changeBeforeALocalRollbackIsKeptAndReported(CapturedOutput output) {
        inTransaction((entities, local) -> {
            query(entities).balance -= 500;
            local.executeWithoutResult(TransactionStatus::setRollbackOnly);
        });

        assertThat(accounts(east)).containsExactly("open -400");
        assertThat(output).contains(JoinedProblem.ENTITY_CHANGE_SURVIVES.tag());
    }

    @Test
    void entityOfABeforeCommitCallbackIsStored() {

        inTransaction((entities, local) ->
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        entities.persist(added());
                    }
                }));

        assertThat(accounts(east)).containsExactly("added 0", "open 100");
    }

    @Test
    void eachRouteHasItsOwnEntities() {
        inTransaction((entities, local) -> {
            query(entities).balance = 1;
            local.setReadOnly(true);
            local.executeWithoutResult(status -> query(entities));
            router.select("west");
            entities.find(Account.class, 1).balance = 2;
            router.select("east");
        });

        assertThat(accounts(east)).containsExactly("open 1");
        assertThat(accounts(west)).containsExactly("western 2");
    }

    @Test
    void jdbcUpdateAfterAReadOnlyTransactionIsKept() {
        inTransaction((entities, local) -> {
            query(entities).state = "checked";
            local.setReadOnly(true);
            local.executeWithoutResult(status -> query(entities));
            jdbc.update("UPDATE account SET balance = balance - 30");
            query(entities).state = "paid";
        });

        assertThat(accounts(east)).containsExactly("paid 70");
    }

    @Test
    void unchangedEntityIsDetachedByAReadOnlyTransaction() {
        new JdbcTemplate(east).update("INSERT INTO account VALUES (2, 5, 'secret')");
        inTransaction((entities, local) -> {
            Account shown = entities.find(Account.class, 2);
            query(entities).balance = 70;
            local.setReadOnly(true);
            local.executeWithoutResult(status -> query(entities));
            shown.state = "***";
        });

        assertThat(accounts(east)).containsExactly("open 70", "secret 5");
    }

    @Test
    void persistFollowsTheSecondRoute() {
        inTransaction((entities, local) -> {
            query(entities);
            router.select("west");
            entities.persist(added());
            router.select("east");
        });

        assertThat(accounts(west)).contains("added 0");
    }

    @Test
    void persistBeforeTheFirstStatementIsReported(CapturedOutput output) {
        inTransaction((entities, local) -> {
            entities.persist(added());
            router.select("west");
            query(entities);
            router.select("east");
        });

        assertThat(output).contains(JoinedProblem.ROUTE_OF_PERSIST.tag());
    }

    @Test
    void sqlUpdateOfAManagedEntityIsReported(CapturedOutput output) {
        inTransaction((entities, local) -> {
            query(entities);
            jdbc.update("UPDATE note SET name = 'a'");
            jdbc.update("UPDATE account SET balance = 1");
        });

        assertThat(output)
                .contains(JoinedProblem.OUTDATED_ENTITY.tag(), "table 'account'")
                .doesNotContain("table 'note'");
    }

    @Test
    void upsertOfAManagedEntityIsReported(CapturedOutput output) {
        inTransaction((entities, local) -> {
            query(entities);
            jdbc.update("INSERT INTO account VALUES (2, 5, 'open')");
            assertThat(output).doesNotContain(WARNING);

            jdbc.update("MERGE INTO account KEY (id) VALUES (1, 70, 'open')");
        });

        assertThat(output).contains(JoinedProblem.OUTDATED_ENTITY.tag(), "table 'account'");
    }

    @Test
    void procedureIsReportedWhileAnEntityIsManaged(CapturedOutput output) {
        inTransaction((entities, local) -> {
            jdbc.execute("CALL SESSION_ID()");
            assertThat(output).doesNotContain(WARNING);

            query(entities);
            jdbc.execute("{call SESSION_ID()}");
        });

        assertThat(output).contains(JoinedProblem.OUTDATED_ENTITY.tag(), "table 'account'");
    }

    @Test
    void callbackThatLosesItsRouteIsReported(CapturedOutput output) {
        for (String routeAtEnd : List.of("west", "east")) {
            assertThat(output).doesNotContain(JoinedProblem.ROUTE_OF_CALLBACK.tag());
            inTransaction((entities, local) -> {
                router.select("west");
                local.executeWithoutResult(status ->
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void afterCommit() {}
                        }));
                router.select(routeAtEnd);
            });
        }

        assertThat(output).contains(JoinedProblem.ROUTE_OF_CALLBACK.tag());
    }

    /** As in one enclosing transaction. */
    @Test
    void callbackUsesTheRouteAtTheEndOfTheTransaction() {
        inTransaction((entities, local) -> {
            router.select("west");
            local.executeWithoutResult(status ->
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            jdbc.update("INSERT INTO account VALUES (2, 0, 'callback')");
                        }
                    }));
            router.select("east");
        });

        assertThat(accounts(east)).contains("callback 0");
    }

    private static Account added() {
        Account added = new Account();
        added.state = "added";
        return added;
    }

    private void inTransaction(BiConsumer<EntityManager, TransactionTemplate> method) {
        JoinedApplication.runner()
                .withBean("router", DataSource.class, () -> router, definition -> definition.setPrimary(true))
                .withBean(JdbcTemplate.class, () -> jdbc)
                .withUserConfiguration(OpenInViewTests.Accounts.class)
                .run(context -> commit(
                        context,
                        () -> method.accept(
                                SharedEntityManagerCreator.createSharedEntityManager(
                                        context.getBean(EntityManagerFactory.class)),
                                new TransactionTemplate(context.getBean(PlatformTransactionManager.class)))));
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    private static Account query(EntityManager entities) {
        return entities.createQuery("SELECT a FROM account a WHERE a.id = 1", Account.class)
                .getSingleResult();
    }

    private static DataSource accountOf(String state) {
        JdbcTemplate jdbc = new JdbcTemplate(database());
        jdbc.execute("CREATE TABLE account (id INT, balance INT, state VARCHAR(20))");
        jdbc.update("INSERT INTO account VALUES (1, 100, ?)", state);
        return jdbc.getDataSource();
    }

    private static List<String> accounts(DataSource database) {
        return new JdbcTemplate(database)
                .queryForList("SELECT state || ' ' || balance FROM account ORDER BY id", String.class);
    }
}
