package io.distlock.neighbours.differential;

import com.baomidou.dynamic.datasource.toolkit.DynamicDataSourceContextHolder;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** One run of a case in one application, which collects what the case observes. */
final class Work {

    interface ConnectionUser {
        void use(Connection connection) throws SQLException;
    }

    private final ApplicationContext context;
    private final List<String> results = new ArrayList<>();
    private final List<String> callbacks = new ArrayList<>();

    Work(ApplicationContext context) {
        this.context = context;
    }

    Outcome outcome(List<String> rows) {
        return new Outcome(rows, results, callbacks);
    }

    ApplicationContext context() {
        return context;
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    JdbcTemplate jdbc() {
        return bean(JdbcTemplate.class);
    }

    void insert(String name) {
        jdbc().update("INSERT INTO note (name, body) VALUES (?, 'new')", name);
    }

    void readNames() {
        result(jdbc().queryForList("SELECT name FROM note ORDER BY name", String.class));
    }

    TransactionTemplate template() {
        return new TransactionTemplate(bean(PlatformTransactionManager.class));
    }

    void required(Runnable code) {
        in(Propagation.REQUIRED, code);
    }

    void in(Propagation propagation, Runnable code) {
        with(template -> template.setPropagationBehavior(propagation.value()), status -> code.run());
    }

    void with(Consumer<TransactionTemplate> settings, Consumer<TransactionStatus> code) {
        TransactionTemplate template = template();
        settings.accept(template);
        template.executeWithoutResult(code);
    }

    void connection(ConnectionUser user) {
        try (Connection connection = bean(DataSource.class).getConnection()) {
            user.use(connection);
        } catch (SQLException e) {
            throw new UncategorizedSQLException("Plain JDBC", null, e);
        }
    }

    static void routed(String route, Runnable code) {
        DynamicDataSourceContextHolder.push(route);
        try {
            code.run();
        } finally {
            DynamicDataSourceContextHolder.poll();
        }
    }

    void result(Object value) {
        results.add(String.valueOf(value));
    }

    void callback(String name) {
        callbacks.add(name);
    }

    /** Records an exception as a result. */
    void attempt(Runnable code) {
        try {
            code.run();
        } catch (RuntimeException e) {
            result(e.getClass().getSimpleName());
        }
    }

    @SuppressWarnings("DoNotCallSuggester")
    void decline() {
        throw new Declined();
    }

    void synchronize(String name) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                callback(name + " before commit");
            }

            @Override
            public void afterCommit() {
                callback(name + " after commit");
            }

            @Override
            public void afterCompletion(int status) {
                callback(name + (status == STATUS_COMMITTED ? " committed" : " rolled back"));
            }
        });
    }

    static final class Declined extends RuntimeException {

        private static final long serialVersionUID = 1L;
    }
}
