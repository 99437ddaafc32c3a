package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.concurrent.Waits;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.spi.CopiedLogException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Waits for answers of a decision log, for a bounded time. */
final class LogAnswers {

    private static final int SECONDS_MAX = 10;

    private LogAnswers() {}

    /** @throws DecisionLogException if there is none */
    static <T> T await(String log, CompletionStage<T> stage) {
        try {
            return Waits.get(stage, Duration.ofSeconds(SECONDS_MAX));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DecisionLogException("Interrupted while querying decision log '%s'".formatted(log), e);
        } catch (ExecutionException e) {
            throw CopiedLogException.in(e)
                    .<DecisionLogException>map(copied -> copied)
                    .orElseGet(() -> new DecisionLogException(
                            "Decision log '%s' did not respond: %s".formatted(log, describe(e.getCause())), e));
        } catch (TimeoutException e) {
            throw new DecisionLogException(
                    "Decision log '%s' did not respond within %d s".formatted(log, SECONDS_MAX), e);
        }
    }

    private static String describe(@Nullable Throwable failure) {
        return String.valueOf(failure instanceof DecisionLogException ? failure.getMessage() : failure);
    }
}
