package io.distlock.txn.autoconfigure.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.LocalProblem;
import io.distlock.txn.autoconfigure.SharedApplication;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

class LocalBranchCheckTests {

    @RegisterExtension
    static final SharedApplication app = SharedApplication.local().rejecting(LocalProblem.UNOBSERVED_MANAGER);

    private final LocalWork work = new LocalWork(app.context());
    private final TransactionTemplate library = new TransactionTemplate(new JdbcTransactionManager(app.dataSource()));

    @Test
    void writingMethodInsideATransactionOfAManagerThatIsNoBeanIsRejected() {
        app.assertRejects(LocalProblem.UNOBSERVED_MANAGER, () -> {
            app.enlistStock();
            library.executeWithoutResult(status -> work.local(() -> app.insert("a")));
        });

        assertThat(app.callsOfStock()).containsExactly("rollback");
        assertThat(app.notes()).isEmpty();
    }

    @Test
    void readOnlyMethodInsideSuchATransactionIsNotReported() {
        app.commit(() -> library.executeWithoutResult(status -> work.reading(() -> {})));

        assertThat(app.reported()).isEmpty();
    }

    @Test
    void transactionOfAReadOnlyMethodIsReportedOnlyIfItEndsEarly() {
        app.commit(() -> {
            work.reading(() -> {});
            library.executeWithoutResult(status -> {});
        });
        assertThat(app.reported()).isEmpty();

        app.commit(() -> {
            work.reading(() -> {});
            library.executeWithoutResult(TransactionStatus::setRollbackOnly);
        });
        assertThat(app.reported()).containsExactly(LocalProblem.ENDED_EARLY.tag());
    }
}
