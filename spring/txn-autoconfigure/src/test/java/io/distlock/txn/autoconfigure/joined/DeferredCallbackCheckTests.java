package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.SharedApplication;
import io.distlock.txn.autoconfigure.joined.JoinedDataSourcesTests.Router;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

class DeferredCallbackCheckTests {

    @RegisterExtension
    static final SharedApplication app =
            SharedApplication.joined().with(Routes.class).rejecting(JoinedProblem.EXECUTION_LISTENER);

    private final JdbcTransactionManager manager = app.context().getBean(JdbcTransactionManager.class);
    private final Router router = app.context().getBean(Router.class);

    @AfterEach
    void removeListeners() {
        manager.getTransactionExecutionListeners().clear();
    }

    @Test
    void listenerThatActsAfterALocalCommitIsRejected() {
        manager.addListener(new TransactionExecutionListener() {
            @Override
            public void afterCommit(TransactionExecution transaction, @Nullable Throwable failure) {}
        });

        app.assertRejects(JoinedProblem.EXECUTION_LISTENER, () -> app.inLocal(() -> app.insert("a")));
    }

    @Test
    void listenerThatActsBeforeALocalCommitIsNotReported() {
        manager.addListener(new TransactionExecutionListener() {
            @Override
            public void beforeCommit(TransactionExecution transaction) {}
        });

        app.commit(() -> app.inLocal(() -> app.insert("a")));

        assertThat(app.reported()).isEmpty();
    }

    @Test
    void changedRouteIsReportedOnlyIfACallbackAwaitsTheOutcome() {
        commitOnRouteThatIsReset(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {}
        });
        assertThat(app.reported()).isEmpty();

        commitOnRouteThatIsReset(new TransactionSynchronization() {
            @Override
            public void afterCommit() {}
        });
        assertThat(app.reported()).containsExactly(JoinedProblem.ROUTE_OF_CALLBACK.tag());
    }

    private void commitOnRouteThatIsReset(TransactionSynchronization callback) {
        app.commit(() -> {
            router.select("west");
            app.inLocal(() -> TransactionSynchronizationManager.registerSynchronization(callback));
            router.select("east");
        });
    }

    static class Routes {

        @Bean
        Router router() {
            return new Router(database(), database());
        }
    }
}
