package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionInDoubtException;
import java.util.List;
import kotlin.coroutines.Continuation;
import kotlin.sequences.Sequence;
import kotlinx.coroutines.Deferred;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.flow.Flow;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class RiskyMethodTests {

    @Test
    void lazyKotlinResultsAreReported(CapturedOutput output) {
        YamlApplication.with("diagnostics.warn: annotation.lazy-result")
                .withBean(KotlinService.class)
                .run(context -> assertThat(context).hasNotFailed());

        for (String type : List.of("Job", "Deferred", "Flow", "Sequence")) {
            assertThat(output.getAll())
                    .containsPattern("@DistributedLock on .* returns kotlin.*" + type)
                    .containsPattern("@DistributedTransaction on .* returns kotlin.*" + type);
        }
        assertThat(output.getAll())
                .containsPattern("@DistributedLock on .* returns kotlin.*Flow.*kotlinx-coroutines-reactor");
    }

    @ParameterizedTest
    @ValueSource(strings = {"enabled: false", "txn.enabled: false"})
    void eachStarterRejectsLazyKotlinResults(String other) {
        YamlApplication.with(other).withBean(KotlinService.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining(AnnotationProblem.LAZY_RESULT.tag()));
    }

    @Test
    void suspendFunctionWithoutCoroutinesReactorFailsAtStartup() {
        YamlApplication.with().withBean(SuspendingService.class).run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("cannot intercept without kotlinx-coroutines-reactor"));
    }

    @Test
    void catchOfTheWrongInDoubtExceptionIsRejected() {
        YamlApplication.with().withBean(Orders.class).withBean(Checkout.class).run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .message()
                .containsOnlyOnce(TransactionProblem.WRONG_IN_DOUBT_EXCEPTION.tag())
                .contains("Checkout.wrong")
                .doesNotContain("Checkout.both", "Checkout.unrelated"));
    }

    static class KotlinService {
        @DistributedLock("work")
        @DistributedTransaction
        public @Nullable Job job() {
            return null;
        }

        @DistributedLock("work")
        @DistributedTransaction
        public @Nullable Deferred<String> deferred() {
            return null;
        }

        @DistributedLock("work")
        @DistributedTransaction
        public @Nullable Flow<String> flow() {
            return null;
        }

        @DistributedLock("work")
        @DistributedTransaction
        public @Nullable Sequence<String> sequence() {
            return null;
        }
    }

    static class SuspendingService {
        @DistributedLock("work")
        public Object work(Continuation<? super String> continuation) {
            return "";
        }
    }

    static class Orders {
        @DistributedTransaction
        public void place() {}
    }

    record Checkout(Orders orders) {
        boolean wrong() {
            try {
                orders.place();
                return true;
            } catch (TransactionInDoubtException e) {
                return false;
            }
        }

        boolean both() {
            try {
                orders.place();
                return true;
            } catch (TransactionInDoubtException
                    | io.distlock.txn.autoconfigure.manager.TransactionInDoubtException e) {
                return false;
            }
        }

        boolean unrelated(Runnable work) {
            orders.place();
            try {
                work.run();
                return true;
            } catch (TransactionInDoubtException e) {
                return false;
            }
        }
    }
}
