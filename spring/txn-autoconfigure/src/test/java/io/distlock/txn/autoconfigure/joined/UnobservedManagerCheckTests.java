package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.SharedApplication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

class UnobservedManagerCheckTests {

    @RegisterExtension
    static final SharedApplication app = SharedApplication.joined().rejecting(JoinedProblem.UNOBSERVED_MANAGER);

    @ParameterizedTest
    @ValueSource(ints = {PROPAGATION_REQUIRED, PROPAGATION_REQUIRES_NEW})
    void sqlUnderAManagerThatIsNoBeanIsRejected(int propagation) {
        app.assertRejects(JoinedProblem.UNOBSERVED_MANAGER, () -> insertUnobserved(propagation));
    }

    @Test
    void managerThatTakesPartInTheTransactionOfABeanIsNotReported() {
        app.commit(() -> app.inLocal(() -> insertUnobserved(PROPAGATION_REQUIRED)));

        assertThat(app.reported()).isEmpty();
        assertThat(app.notes()).containsExactly("a");
    }

    @Test
    void managerInsideIndependentWorkIsNotReported() {
        app.commit(() -> app.inLocal(PROPAGATION_NOT_SUPPORTED, () -> insertUnobserved(PROPAGATION_REQUIRED)));

        assertThat(app.reported()).isEmpty();
    }

    private static void insertUnobserved(int propagation) {
        TransactionTemplate library = new TransactionTemplate(new JdbcTransactionManager(app.dataSource()));
        library.setPropagationBehavior(propagation);
        library.executeWithoutResult(status -> app.insert("a"));
    }
}
