package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.autoconfigure.SharedApplication;
import io.distlock.txn.autoconfigure.manager.RunningStep;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Which work of a thread belongs to its distributed transaction. */
class JoinedTransactionTests {

    @RegisterExtension
    static final SharedApplication app = SharedApplication.joined();

    @Test
    void isBoundToItsThreadUntilItEnds() {
        app.rollBack(() -> assertThat(JoinedTransaction.current()).isPresent());

        assertThat(JoinedTransaction.current()).isEmpty();
    }

    @Test
    void innerTransactionSuspendsItTogetherWithItsLocalTransaction() {
        app.rollBack(() -> app.inLocal(() -> {
            JoinedTransaction outer = current();
            app.insert("outer");

            app.commit(() -> {
                assertThat(current()).isNotSameAs(outer);
                assertThat(app.notes()).isEmpty();
                app.inLocal(() -> app.insert("inner"));
            });

            assertThat(current()).isSameAs(outer);
            assertThat(app.notes()).containsExactly("inner", "outer");
        }));

        assertThat(app.notes()).containsExactly("inner");
    }

    @Test
    void enclosingLocalTransactionStaysApart() {
        app.undoLocal(PROPAGATION_REQUIRED, () -> {
            app.insert("before");
            app.commit(() -> app.inLocal(() -> app.insert("distributed")));
            app.insert("after");
        });

        assertThat(app.notes()).containsExactly("distributed");
    }

    @Test
    void workOfAStepDoesNotJoin() {
        app.rollBack(() -> {
            app.insert("before");
            try (TransactionCoordinator.Scope unused = new RunningStep(
                            "step", ThreadTransaction.current().orElseThrow().transaction(), true)
                    .enter()) {
                app.inLocal(() -> app.insert("step"));
            }
            app.insert("after");
        });

        assertThat(app.notes()).containsExactly("step");
    }

    @Test
    void workAfterTheOutcomeDoesNotJoin() {
        app.rollBack(() -> {
            app.insert("undone");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    app.insert("afterwards");
                }
            });
        });

        assertThat(app.notes()).containsExactly("afterwards");
    }

    @Test
    void handlerRunsWithoutSynchronizationAndItsCallbacksAwaitTheOutcome() {
        List<String> events = new ArrayList<>();

        app.commit(() -> {
            try (TransactionCoordinator.Scope unused = current().enterHandler()) {
                assertThat(TransactionSynchronizationManager.isSynchronizationActive())
                        .isFalse();
                app.insert("a");
                current().add(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        events.add("committed " + app.notes());
                    }
                });
            }
            events.add("handled");
        });

        assertThat(events).containsExactly("handled", "committed [a]");
    }

    @Test
    void isUndoneOnlyWhileAllItsWritesAreRolledBack() {
        app.commit(() -> {
            assertThat(current().isUndone()).isFalse();

            app.undoLocal(PROPAGATION_REQUIRED, () -> app.insert("undone"));
            assertThat(current().isUndone()).isTrue();

            app.insert("kept");
            assertThat(current().isUndone()).isFalse();
        });
    }

    @Test
    void onlyJoinedWritesCountAsUncommitted() {
        app.commit(() -> {
            app.inLocal(PROPAGATION_REQUIRES_NEW, () -> app.insert("independent"));
            assertThat(app.notes()).containsExactly("independent");
            assertThat(current().hasUncommittedWrites(false)).isFalse();

            app.insert("joined");
            assertThat(current().hasUncommittedWrites(false)).isTrue();
        });
    }

    private static JoinedTransaction current() {
        return JoinedTransaction.current().orElseThrow();
    }
}
