package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.application.UserListener;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** An after-commit callback in an initiator that only reads a mutable thread-local value. */
@ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
class ThreadLocalReadTests {

    private final List<String> seen = new ArrayList<>();

    @AfterEach
    void clearThread() {
        UserListener.USER.remove();
    }

    @Test
    void valueThatTheThreadStillHasIsNotReported(CapturedOutput output) {
        commitWithListener(() -> {});

        assertThat(seen).containsExactly("ann");
        assertThat(output).doesNotContain(TransactionProblem.CALLBACK_THREAD_LOCAL.tag());
    }

    @Test
    void valueThatWasClearedBeforeTheOutcomeIsReported(CapturedOutput output) {
        commitWithListener(UserListener.USER::remove);

        assertThat(seen).containsExactly("null");
        assertThat(output).containsOnlyOnce(TransactionProblem.CALLBACK_THREAD_LOCAL.tag());
    }

    private void commitWithListener(Runnable afterLocalCommit) {
        JoinedApplication.runner()
                .withUserConfiguration(OneDatabase.class)
                .run(context -> JoinedApplication.commit(context, () -> {
                    UserListener.USER.set(new StringBuilder("ann"));
                    new TransactionTemplate(context.getBean(JdbcTransactionManager.class))
                            .executeWithoutResult(status -> {
                                JoinedApplication.insert(context.getBean(DataSource.class), "order");
                                TransactionSynchronizationManager.registerSynchronization(new UserListener(seen));
                            });
                    afterLocalCommit.run();
                }));
    }
}
