package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import io.distlock.txn.autoconfigure.SharedApplication;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Which local transactions join, and what their ends mean for the distributed one. */
class LocalTransactionStackTests {

    @RegisterExtension
    static final SharedApplication app = SharedApplication.joined();

    private final List<String> events = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRED, PROPAGATION_NESTED, PROPAGATION_SUPPORTS})
    void methodJoins(int propagation) {
        app.rollBack(() -> app.inLocal(propagation, () -> {
            assertThat(locals().isJoining()).isTrue();
            app.insert("a");
        }));

        assertThat(app.notes()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED})
    void independentMethodIncludesTheMethodsThatItCalls(int propagation) {
        app.rollBack(() -> app.inLocal(() -> {
            app.insert("before");
            app.inLocal(propagation, () -> app.inLocal(() -> app.insert("independent")));
            app.insert("after");
        }));

        assertThat(app.notes()).containsExactly("independent");
    }

    @Test
    void levelEndsWithItsTransaction() {
        app.commit(() -> {
            app.inLocal(() -> {
                assertThat(locals().isInDistributedMethod()).isFalse();
            });

            assertThat(locals().isInDistributedMethod()).isTrue();
        });
    }

    @Test
    void onlyTheRollbackOfAJoinedWritingTransactionIsRemembered() {
        TransactionTemplate readOnly = app.template(PROPAGATION_REQUIRED);
        readOnly.setReadOnly(true);

        app.commit(() -> {
            readOnly.executeWithoutResult(TransactionStatus::setRollbackOnly);
            app.undoLocal(PROPAGATION_REQUIRES_NEW, () -> {});
            assertThat(locals().hasRolledBack()).isFalse();

            app.undoLocal(PROPAGATION_REQUIRED, () -> {});
            assertThat(locals().hasRolledBack()).isTrue();
        });
    }

    @Test
    void rollbackUndoesOnlyItsOwnLevel() {
        app.commit(() -> {
            app.enlistStock();
            app.inLocal(() -> {
                app.insert("kept");
                app.undoLocal(PROPAGATION_NESTED, () -> app.insert("nested"));
            });
            app.undoLocal(PROPAGATION_REQUIRED, () -> app.insert("second"));
        });

        assertThat(app.notes()).containsExactly("kept");
        assertThat(app.callsOfStock()).endsWith("commit");
    }

    @Test
    void rollbackAfterTheWorkOfAParticipantRollsEverythingBack() {
        Runnable whole = () -> app.undoLocal(PROPAGATION_REQUIRED, app::enlistStock);
        Runnable toSavepoint = () -> app.inLocal(() -> app.undoLocal(PROPAGATION_NESTED, app::enlistStock));

        for (Runnable rollback : List.of(whole, toSavepoint)) {
            assertThatThrownBy(() -> app.commit(rollback)).isInstanceOf(UnexpectedRollbackException.class);
        }

        assertThat(app.callsOfStock()).containsExactly("rollback", "rollback");
    }

    @Test
    void onlyTheAfterCallbacksOfJoinedCommitsAwaitTheOutcome() {
        app.rollBack(() -> {
            app.inLocal(() -> recordCallbacks("joined"));
            app.undoLocal(PROPAGATION_REQUIRED, () -> recordCallbacks("undone"));
            app.inLocal(PROPAGATION_REQUIRES_NEW, () -> recordCallbacks("independent"));
            events.add("end");
        });

        assertThat(events)
                .containsExactly(
                        "joined commits",
                        "undone rolled back",
                        "independent commits",
                        "independent committed",
                        "end",
                        "joined rolled back");
    }

    @Test
    void observerSeesTheCommitOfAJoinedTransactionOnce() {
        app.commit(() -> {
            locals().addObserver(new Recorder());
            app.inLocal(() -> app.inLocal(() -> app.insert("a")));
            assertThat(events).containsExactly("lookup", "lookup", "statement", "commit", "committed");

            events.clear();
            app.inLocal(PROPAGATION_REQUIRES_NEW, () -> app.insert("b"));
            assertThat(events).containsExactly("lookup", "statement");
        });
    }

    private void recordCallbacks(String name) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
                events.add(name + " commits");
            }

            @Override
            public void afterCompletion(int status) {
                events.add(name + (status == STATUS_COMMITTED ? " committed" : " rolled back"));
            }
        });
    }

    private static LocalTransactionStack locals() {
        return JoinedTransaction.current().orElseThrow().locals();
    }

    private final class Recorder implements LocalTransactionObserver {

        @Override
        public void beforeTransactionLookup() {
            events.add("lookup");
        }

        @Override
        public void beforeStatementCreation() {
            events.add("statement");
        }

        @Override
        public void beforeLocalCommit(DefaultTransactionStatus status, String manager) {
            events.add("commit");
        }

        @Override
        public void localCommitted(
                DefaultTransactionStatus status, Collection<TransactionExecutionListener> listeners) {
            events.add("committed");
        }
    }
}
