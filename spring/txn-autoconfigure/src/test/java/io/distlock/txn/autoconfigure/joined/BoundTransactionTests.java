package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionCoordinator.Scope;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.SharedApplication;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A transaction that is on a thread without its connections. */
class BoundTransactionTests {

    @RegisterExtension
    static final SharedApplication app = SharedApplication.joined();

    private static final String INSERT = "INSERT INTO note VALUES ('a')";
    private static final TransactionOptions ORDER =
            TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT);

    enum Write {
        PREPARED,
        PLAIN,
        BATCH,
        SUPPORTS,
        TRANSACTIONAL,
        RUN;

        void run() {
            switch (this) {
                case PREPARED -> app.insert("a");
                case PLAIN -> new JdbcTemplate(app.dataSource()).execute(INSERT);
                case BATCH -> new JdbcTemplate(app.dataSource()).batchUpdate(INSERT, INSERT);
                case SUPPORTS -> app.inLocal(PROPAGATION_SUPPORTS, () -> app.insert("a"));
                case TRANSACTIONAL -> app.inLocal(() -> app.insert("a"));
                case RUN -> coordinator().run(ORDER, () -> app.insert("a"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void writeUnderABindingIsRejectedAndLeavesNothingOnTheThread(Write write) {
        Transaction transaction = coordinator().begin(ORDER);

        try (Scope scope = coordinator().bind(transaction)) {
            assertThatThrownBy(write::run).hasMessageContaining(TransactionProblem.MANUAL_BINDING.tag());
        }

        assertThat(transaction.commit()).isInstanceOf(Outcome.RolledBack.class);
        assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
        app.inLocal(() -> app.insert("later"));
        assertThat(app.borrowed()).isZero();
        assertThat(app.notes()).containsExactly("later");
    }

    @ParameterizedTest
    @EnumSource
    void writeOnAnotherThreadIsRejected(Write write) {
        app.assertRejects(JoinedProblem.OTHER_THREAD, () -> onAnotherThread(write::run));
    }

    @Test
    void bindingInsideAWritingSpringTransactionIsRejected() {
        Transaction transaction = coordinator().begin(ORDER);

        assertThatThrownBy(() -> app.inLocal(() -> {
                    try (Scope scope = coordinator().bind(transaction)) {
                        app.insert("a");
                    }
                }))
                .hasMessageContaining(TransactionProblem.MANUAL_BINDING.tag());

        assertThat(coordinator().current()).isEmpty();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(transaction.commit()).isInstanceOf(Outcome.RolledBack.class);
        assertThat(app.notes()).isEmpty();
    }

    @Test
    void bindingInAnAfterCommitCallbackPasses() {
        Transaction transaction = coordinator().begin(ORDER);

        app.inLocal(() -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                coordinator().bind(transaction).close();
            }
        }));

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
    }

    @Test
    void bindingInsideAReadOnlySpringTransactionPasses() {
        TransactionTemplate reading = app.template(PROPAGATION_REQUIRED);
        reading.setReadOnly(true);
        Transaction transaction = coordinator().begin(ORDER);

        reading.executeWithoutResult(status -> {
            try (Scope scope = coordinator().bind(transaction)) {
                app.notes();
            }
        });

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(app.reported()).isEmpty();
    }

    @Test
    void readsAndIndependentWritesPass() {
        TransactionTemplate reading = app.template(PROPAGATION_REQUIRED);
        reading.setReadOnly(true);
        Runnable work = () -> {
            app.notes();
            reading.executeWithoutResult(status -> app.notes());
            app.inLocal(PROPAGATION_REQUIRES_NEW, () -> app.inLocal(() -> app.insert("a")));
        };
        Transaction transaction = coordinator().begin(ORDER);

        try (Scope scope = coordinator().bind(transaction)) {
            work.run();
        }
        app.commit(() -> onAnotherThread(work));

        assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
        assertThat(app.notes()).containsExactly("a", "a");
        assertThat(app.reported()).isEmpty();
    }

    @Test
    void taskThatWritesAfterTheCommitPasses() {
        List<Runnable> queued = new ArrayList<>();
        coordinator().run(ORDER, () -> coordinator().propagating(queued::add).execute(Write.TRANSACTIONAL::run));

        CompletableFuture.runAsync(queued.get(0)).join();

        assertThat(app.notes()).hasSize(1);
        assertThat(app.reported()).isEmpty();
    }

    @Test
    void taskThatRunsOnTheThreadOfTheTransactionJoins() {
        app.rollBack(() -> coordinator().propagating(Runnable::run).execute(Write.TRANSACTIONAL::run));

        assertThat(app.notes()).isEmpty();
        assertThat(app.reported()).isEmpty();
    }

    @Test
    void openTransactionRollsBackAtItsDeadlineAndStillRejectsWrites() {
        Transaction transaction = coordinator().begin(ORDER.withTimeout(Duration.ofSeconds(2)));

        try (Scope scope = coordinator().bind(transaction)) {
            app.enlistStock();

            assertThat(transaction.completion())
                    .succeedsWithin(TestTimeout.LIMIT)
                    .isInstanceOf(Outcome.RolledBack.class);
            assertThat(app.callsOfStock()).containsExactly("rollback");
            assertThatThrownBy(Write.PREPARED::run).hasMessageContaining(TransactionProblem.MANUAL_BINDING.tag());
        }

        assertThat(transaction.commit()).isInstanceOf(Outcome.RolledBack.class);
    }

    private static void onAnotherThread(Runnable work) {
        CompletableFuture.runAsync(work, coordinator().propagating(task -> new Thread(task).start()))
                .join();
    }

    private static TransactionCoordinator coordinator() {
        return app.context().getBean(TransactionCoordinator.class);
    }
}
