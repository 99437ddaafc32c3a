package io.distlock.txn.autoconfigure.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.springframework.transaction.TransactionDefinition.ISOLATION_SERIALIZABLE;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.distlock.diagnostics.catalog.LocalProblem;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.SharedApplication;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.manager.CalledMethods;
import io.distlock.txn.autoconfigure.manager.ExistingTransactionDefinition;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.autoconfigure.manager.SpringTransactionCoordinator;
import io.distlock.txn.autoconfigure.manager.ThreadTransaction;
import java.sql.Connection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.TransactionTemplate;

/** When the one local transaction of a manager begins, and which methods take part in it. */
class LocalTransactionBranchTests {

    @RegisterExtension
    static final SharedApplication app = SharedApplication.local();

    private final LocalWork work = new LocalWork(app.context());

    @Test
    void beginsWithTheFirstMethodAndBecomesABranchWithTheFirstThatMayWrite() {
        app.commit(() -> {
            assertThat(app.borrowed()).isZero();

            work.reading(() -> {});
            assertThat(app.borrowed()).isOne();
            assertThat(branch().isBranch()).isFalse();

            work.local(() -> {});
            assertThat(app.borrowed()).isOne();
            assertThat(branch().isBranch()).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRES_NEW, PROPAGATION_NOT_SUPPORTED})
    void onlyIndependentMethodsRunOnAnotherConnection(int propagation) {
        app.commit(() -> {
            work.reading(() -> {});
            String first = session();

            work.local(propagation, () -> {
                assertThat(branch().isBypassed()).isTrue();
                assertThat(session()).isNotEqualTo(first);
            });

            assertThat(branch().isBypassed()).isFalse();
            work.local(() -> assertThat(session()).isEqualTo(first));
        });
    }

    @Test
    void firstMethodChoosesTheIsolationLevel() {
        TransactionTemplate serializable = app.template(PROPAGATION_REQUIRED);
        serializable.setIsolationLevel(ISOLATION_SERIALIZABLE);
        ConnectionCallback<Integer> isolation = Connection::getTransactionIsolation;

        app.commit(() -> {
            serializable.executeWithoutResult(status -> {});

            work.local(() -> assertThat(work.jdbc.execute(isolation)).isEqualTo(Connection.TRANSACTION_SERIALIZABLE));
        });
    }

    @Test
    void methodThatIsMarkedRollbackOnlyRollsEverythingBack() {
        Runnable methods = () -> {
            work.local(() -> app.insert("a"));
            app.undoLocal(PROPAGATION_REQUIRED, () -> app.insert("b"));
        };

        assertThatThrownBy(() -> app.commit(methods)).isInstanceOf(UnexpectedRollbackException.class);

        assertThat(app.notes()).isEmpty();
    }

    @Test
    void firstMethodHasASavepointIfItIsNested() {
        app.commit(() -> {
            app.undoLocal(PROPAGATION_NESTED, () -> app.insert("undone"));
            work.local(() -> app.insert("kept"));
        });

        assertThat(app.notes()).containsExactly("kept");
    }

    @Test
    void rollbackOfAnIndependentMethodKeepsTheBranch() {
        app.commit(() -> {
            work.local(() -> app.insert("kept"));
            app.undoLocal(PROPAGATION_REQUIRES_NEW, () -> work.local(() -> app.insert("undone")));
        });

        assertThat(app.notes()).containsExactly("kept");
    }

    @Test
    void incomingCallCanReadButNotWrite() {
        RunningEngine engine = app.context().getBean(TransactionEngines.class).engine("");
        IncomingCall call = mock(IncomingCall.class, delegatesTo(engine.begin(TransactionOptions.of("remote"))));
        doReturn(mock(CalledMethods.class)).when(call).methods();
        PlatformTransactionManager manager =
                app.context().getBean(SpringTransactionCoordinator.class).manager();

        TransactionStatus status = manager.getTransaction(new ExistingTransactionDefinition(engine, call));
        try {
            work.reading(() -> assertThat(app.notes()).isEmpty());
            assertThatThrownBy(() -> work.local(() -> app.insert("a")))
                    .hasMessageEndingWith(LocalProblem.IN_INCOMING_CALL.tag());
        } finally {
            manager.rollback(status);
        }
    }

    private String session() {
        return String.valueOf(work.jdbc.queryForObject("SELECT SESSION_ID()", String.class));
    }

    private static LocalTransactionBranch branch() {
        return ThreadTransaction.current().orElseThrow().joined().stream()
                .filter(LocalTransactionBranch.class::isInstance)
                .map(LocalTransactionBranch.class::cast)
                .findFirst()
                .orElseThrow();
    }
}
