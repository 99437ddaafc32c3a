package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.ChangedLibrary;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.core.NestedExceptionUtils;

@Tag("slow")
class JoinedInternalsTests {

    @ParameterizedTest
    @CsvSource({
        "org.springframework.transaction.support.ResourceHolderSynchronization, resourceHolder, Spring Framework",
        "org.springframework.jdbc.datasource.DataSourceTransactionManager, isEnforceReadOnly, Spring Framework",
        "org.postgresql.core.QueryExecutor, QUERY_SUPPRESS_BEGIN, the PostgreSQL driver"
    })
    void startupFailsWithoutAMemberOnWhichAtomicityDepends(String owner, String member, String library)
            throws Exception {
        assertThat(ChangedLibrary.without(owner, member).run(Startup.class))
                .startsWith("Joined connections cannot work with this version of " + library);
    }

    static final class Startup implements Callable<String> {

        @Override
        public String call() {
            AtomicReference<String> result = new AtomicReference<>("started");
            JoinedApplication.runner().run(context -> {
                if (context.getStartupFailure() != null) {
                    result.set(NestedExceptionUtils.getMostSpecificCause(context.getStartupFailure())
                            .getMessage());
                }
            });
            return result.get();
        }
    }
}
