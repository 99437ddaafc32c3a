package io.distlock.generated;

import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Database;
import io.distlock.generated.Options.Ending;
import io.distlock.generated.Options.Ids;
import io.distlock.generated.Options.Incrementer;
import io.distlock.generated.Options.Item;
import io.distlock.generated.Options.Listener;
import io.distlock.generated.Options.Lookup;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.Phase;
import io.distlock.generated.Options.Release;
import io.distlock.generated.Options.Setting;
import io.distlock.generated.Options.Sql;
import io.distlock.generated.Options.Update;
import io.distlock.generated.Options.View;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.jdbc.support.incrementer.DataFieldMaxValueIncrementer;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The operations of programs, and what one request observes. Each row and callback has a label that says whether it is independent, and
 * therefore outlasts a distributed rollback. Confined to one thread at a time.
 */
final class Work {

    static final String INDEPENDENT = "independent";

    private static final int REJECTED_AMOUNT = 500;
    private static final String DUPLICATE = "INSERT INTO stock (name) VALUES ('taken')";

    final List<String> results = new ArrayList<>();
    final List<String> callbacks = new CopyOnWriteArrayList<>();
    final List<String> issuedIds = new ArrayList<>();
    final List<String> staleReads = new ArrayList<>();

    /** Lets the next request use the same ID generators. */
    final List<Consumer<Work>> allocations = new ArrayList<>();

    private final ApplicationContext beans;
    private final Databases databases;
    private final JdbcTemplate jdbc;
    private final Stock stock;
    private final EntityManagerFactory factory;
    private final EntityManager entities;

    private Consumer<Runnable> boundary = Runnable::run;
    private String scope = "joined";
    private Manager currentManager = Manager.JPA;
    private int labels;
    private boolean readsBeforeOutcome;

    Work(ApplicationContext beans) {
        this.beans = beans;
        this.databases = beans.getBean(Databases.class);
        this.jdbc = beans.getBean(JdbcTemplate.class);
        this.stock = beans.getBean(Stock.class);
        this.factory = beans.getBean(EntityManagerFactory.class);
        this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
    }

    void request(View view, Runnable body) {
        if (view == View.NONE) {
            boundary.accept(body);
            return;
        }
        try (EntityManager context = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(context));
            Consumer<String> tenantSql = sql -> {
                if (view == View.TENANT) {
                    context.unwrap(Session.class).doWork(connection -> execute(connection, sql));
                }
            };
            withReset(
                    () -> boundary.accept(() -> {
                        tenantSql.accept(databases.set(Setting.VARIABLE, Database.EAST));
                        body.run();
                    }),
                    () -> tenantSql.accept(databases.reset(Setting.VARIABLE, Database.EAST)));
        } finally {
            TransactionSynchronizationManager.unbindResourceIfPossible(factory);
        }
    }

    void transaction(Manager manager, Propagation propagation, Ending ending, Runnable body) {
        TransactionTemplate template = template(manager, propagation);
        template.setReadOnly(ending == Ending.READ_ONLY);
        String outerScope = scope;
        Manager outerManager = currentManager;
        currentManager = manager;
        if (propagation == Propagation.REQUIRES_NEW || propagation == Propagation.NOT_SUPPORTED) {
            scope = INDEPENDENT;
        }
        attempt(() -> template.executeWithoutResult(status -> {
            body.run();
            switch (ending) {
                case COMMIT, READ_ONLY -> {}
                case EXCEPTION -> throw new Declined();
                case ROLLBACK_ONLY -> status.setRollbackOnly();
                case FAILING_STATEMENT -> update(manager == Manager.POOL ? Client.RAW_POOL : Client.JDBC, DUPLICATE);
            }
        }));
        scope = outerScope;
        currentManager = outerManager;
    }

    void route(Database database, Runnable body) {
        Database outer = Beans.ROUTE.get();
        Beans.ROUTE.set(database);
        withReset(body, () -> Beans.ROUTE.set(outer));
    }

    void insert(Client client) {
        update(client, "INSERT INTO note (name) VALUES (concat('%s', %s))".formatted(label(), Databases.VARIABLE));
    }

    void increment(Client client) {
        update(client, "UPDATE stock SET amount = amount + 1 WHERE name = '%s'".formatted(scope));
    }

    /** Reads only the rows of its own scope, because the branch and independent work are isolated from each other. */
    void count(Client client) {
        String sql =
                "SELECT 100 * amount + (SELECT count(*) FROM note WHERE name LIKE '%1$s%%') FROM stock WHERE name = '%1$s'"
                        .formatted(scope);
        results.add("count "
                + (client == Client.MYBATIS
                        ? String.valueOf(beans.getBean(Beans.Statements.class).query(sql))
                        : jdbc(client).queryForObject(sql, String.class)));
    }

    void failingStatement(Client client) {
        attempt(() -> update(client, DUPLICATE));
    }

    void secondConnection(Database database, Release release) {
        route(database, () -> {
            try (Connection connection = beans.getBean(DataSource.class).getConnection()) {
                if (connection.getAutoCommit() != (release == Release.AUTO_COMMIT)) {
                    connection.setAutoCommit(release == Release.AUTO_COMMIT);
                }
                execute(connection, insertOf(label()));
                switch (release) {
                    case COMMIT -> connection.commit();
                    case ROLLBACK -> connection.rollback();
                    case AUTO_COMMIT, NOTHING -> {}
                }
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    void sessionSql(Setting setting, Sql sql) {
        String statement =
                switch (sql) {
                    case INSERT -> insertOf(label());
                    case QUERY -> "SELECT count(*) FROM note";
                    case FAILING -> "INSERT INTO note (id) VALUES (-1), (-1)";
                };
        attempt(() -> jdbc.execute((Connection connection) -> {
            withSetting(text -> execute(connection, text), setting, () -> execute(connection, statement));
            return true;
        }));
    }

    void withVariable(Runnable body) {
        withSetting(jdbc::execute, Setting.VARIABLE, body);
    }

    /** Uses a whole block of IDs, so that the generator fetches one regardless of earlier programs. */
    void persist(Ids ids) {
        allocations.add(next -> next.persist(ids));
        for (int i = 0; i < Entities.ALLOCATION_SIZE; i++) {
            Object entity = Entities.create(ids, label());
            entities.persist(entity);
            issuedIds.add(ids + " " + factory.getPersistenceUnitUtil().getIdentifier(entity));
        }
    }

    void nextNumbers(Incrementer kind) {
        allocations.add(next -> next.nextNumbers(kind));
        DataFieldMaxValueIncrementer incrementer = kind == Incrementer.BEAN
                ? beans.getBean(DataFieldMaxValueIncrementer.class)
                : beans.getBean(Beans.Numbers.class).own();
        for (int i = 0; i < Entities.ALLOCATION_SIZE; i++) {
            issuedIds.add(kind + " " + incrementer.nextLongValue());
        }
    }

    /** Ignores a rejected change, which an initiator stores by design. The comparison of rows still requires its warning. */
    void findAccount() {
        results.add("balance " + Math.floorMod(account().balance, REJECTED_AMOUNT));
    }

    void changeAccount() {
        account().balance++;
    }

    void rejectedChange() {
        account().balance -= REJECTED_AMOUNT;
        transaction(Manager.JPA, Propagation.REQUIRED, Ending.EXCEPTION, () -> {});
    }

    void updateCached(Item item, Update update) {
        int amount =
                switch (update) {
                    case EVICT -> stock.evict(item);
                    case EVICT_TRANSACTIONAL -> stock.evictTransactional(item);
                    case EVICT_BEFORE -> stock.evictBefore(item);
                    case EVICT_ALL -> stock.evictAll(item);
                    case PUT -> stock.put(item);
                    case PUT_TRANSACTIONAL -> stock.putTransactional(item);
                    case CACHING -> stock.caching(item);
                };
        results.add("amount " + amount);
    }

    void readCached(Item item, Lookup lookup) {
        int cached = lookup == Lookup.CACHEABLE ? stock.cached(item) : stock.cachedSynchronized(item);
        results.add("cached " + cached);
        if (cached != stock.stored(item)) {
            staleReads.add("the program read the stale amount %d of %s".formatted(cached, item));
        }
    }

    /** Another request fills the caches now. */
    void readConcurrently() {
        CompletableFuture.runAsync(
                        () -> List.of(Item.values()).forEach(stock::cached), new SimpleAsyncTaskExecutor("reader-"))
                .join();
    }

    /** Another request fills the caches after the program, when a called service has prepared. */
    void readBeforeOutcome() {
        readsBeforeOutcome = true;
    }

    void publish(Listener listener) {
        beans.publishEvent(actions(listener));
    }

    void queue(Phase phase) {
        Callbacks.queue(actions(phase == Phase.BEFORE_COMMIT ? Listener.INSERTS_BEFORE_COMMIT : Listener.OBSERVES));
    }

    /** The boundary runs the body of the request, inside its view. */
    void setBoundary(Consumer<Runnable> boundary) {
        this.boundary = boundary;
    }

    boolean readsBeforeOutcome() {
        return readsBeforeOutcome;
    }

    private Callbacks.Actions actions(Listener listener) {
        String label = label();
        TransactionTemplate independent = template(currentManager, Propagation.REQUIRES_NEW);
        return new Callbacks.Actions(
                () -> {
                    if (listener == Listener.INSERTS_BEFORE_COMMIT) {
                        jdbc.update(insertOf(label));
                    } else if (listener == Listener.PERSISTS_BEFORE_COMMIT) {
                        entities.persist(Entities.create(Ids.ASSIGNED, label));
                    }
                },
                () -> {
                    if (listener == Listener.INSERTS_AFTER_COMMIT) {
                        // The prefix keeps count() from seeing a row that may be written later than alone.
                        independent.executeWithoutResult(status -> jdbc.update(insertOf("receipt of " + label)));
                    }
                    callbacks.add(label + " committed");
                },
                () -> callbacks.add(label + " rolled back"),
                () -> callbacks.add(label + " completed"));
    }

    private TransactionTemplate template(Manager manager, Propagation propagation) {
        PlatformTransactionManager instance =
                switch (manager) {
                    case JPA, JDBC, POOL ->
                        beans.getBean(
                                manager.name().toLowerCase(Locale.ROOT) + "Manager", PlatformTransactionManager.class);
                    case OWN_JPA -> new JpaTransactionManager(factory);
                    case OWN_JDBC -> new DataSourceTransactionManager(beans.getBean(DataSource.class));
                };
        return new TransactionTemplate(instance, new DefaultTransactionDefinition(propagation.value()));
    }

    /** Catches only the failures that programs cause on purpose. */
    private void attempt(Runnable code) {
        try {
            code.run();
        } catch (Declined | DuplicateKeyException | UnexpectedRollbackException e) {
            results.add(e.getClass().getSimpleName());
        }
    }

    private void withSetting(Consumer<String> session, Setting setting, Runnable body) {
        session.accept(databases.set(setting, Beans.ROUTE.get()));
        withReset(body, () -> session.accept(databases.reset(setting, Beans.ROUTE.get())));
    }

    private void update(Client client, String sql) {
        results.add("updated "
                + (client == Client.MYBATIS
                        ? beans.getBean(Beans.Statements.class).update(sql)
                        : jdbc(client).update(sql)));
    }

    JdbcTemplate jdbc(Client client) {
        return client == Client.RAW_POOL ? new JdbcTemplate(databases.pool(Database.WEST)) : jdbc;
    }

    private Entities.Account account() {
        return entities.createQuery("SELECT a FROM account a", Entities.Account.class)
                .getSingleResult();
    }

    private String label() {
        return scope + " " + ++labels;
    }

    private static String insertOf(String label) {
        return "INSERT INTO note (name) VALUES ('%s')".formatted(label);
    }

    private static void execute(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        } catch (SQLException e) {
            RuntimeException translated = new SQLExceptionSubclassTranslator().translate("execute", sql, e);
            throw translated != null ? translated : new IllegalStateException(e);
        }
    }

    private static void withReset(Runnable body, Runnable reset) {
        try {
            body.run();
        } finally {
            reset.run();
        }
    }

    static final class Declined extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }
}
