package io.distlock.txn.autoconfigure.joined;

import static io.distlock.txn.autoconfigure.joined.JoinedApplication.database;
import static io.distlock.txn.autoconfigure.joined.JoinedApplication.insert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.SharedApplication;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class UnjoinedPoolCheckTests {

    @RegisterExtension
    static final SharedApplication app = SharedApplication.joined().rejecting(JoinedProblem.UNKNOWN_POOL);

    @Test
    void sqlOnAPoolThatIsNoBeanOnlyWarnsBecauseItHasCommitted() {
        DataSource unknown = database();

        app.commit(() -> {
            app.insert("a");
            insert(unknown, "b");
        });

        assertThat(app.notes()).containsExactly("a");
        assertThat(app.reported()).containsExactly(JoinedProblem.UNKNOWN_POOL.tag());
    }

    @Test
    void independentSqlOnAPoolThatIsNoBeanIsNotReported() {
        DataSource unknown = database();

        app.commit(() -> app.inLocal(PROPAGATION_REQUIRES_NEW, () -> insert(unknown, "a")));

        assertThat(app.reported()).isEmpty();
    }

    @Test
    void rawPoolIsReportedOnlyOutsideALocalTransaction() {
        app.commit(() -> app.inLocal(() -> insert(app.rawPool(), "a")));
        assertThat(app.reported()).isEmpty();

        app.commit(() -> insert(app.rawPool(), "b"));
        assertThat(app.reported()).containsExactly(JoinedProblem.RAW_POOL.tag());
    }
}
