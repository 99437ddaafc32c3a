package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.txn.autoconfigure.http.CallDeadline;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Limits the response of one reactive call, which starts with this timer, to its {@link CallDeadline}. Thread-safe. */
final class ResponseTimer {

    private final Duration timeout;
    private final CallDeadline deadline;
    private final Scheduler scheduler;

    ResponseTimer(Duration timeout, Scheduler scheduler) {
        this.timeout = timeout;
        this.deadline = CallDeadline.after(timeout);
        this.scheduler = scheduler;
    }

    static ResponseTimer start(Duration timeout) {
        return new ResponseTimer(timeout, Schedulers.parallel());
    }

    /** Fails with a {@link TimeoutException} unless the response headers arrive in time. */
    <T> Mono<T> limitHeaders(Mono<T> response) {
        return response.onErrorMap(
                        failure -> deadline.hasPassed(),
                        failure -> instead(
                                failure,
                                new TimeoutException("No response within %d ms".formatted(timeout.toMillis()))))
                .timeout(timeout, scheduler);
    }

    /** Fails with an {@link HttpTimeoutException} unless the body is complete within the given time after its subscription. */
    <T> Flux<T> limitBody(Flux<T> body, Duration left) {
        return body.onErrorMap(failure -> deadline.hasPassed(), failure -> instead(failure, bodyTimedOut()))
                .takeUntilOther(Mono.delay(left, scheduler).then(Mono.error(ResponseTimer::bodyTimedOut)));
    }

    private static Exception bodyTimedOut() {
        return new HttpTimeoutException("The response body timed out");
    }

    private static Exception instead(Throwable lateFailure, Exception timedOut) {
        timedOut.addSuppressed(lateFailure);
        return timedOut;
    }
}
