package io.distlock.txn.autoconfigure.http.breaker;

import java.util.function.Function;
import java.util.function.Supplier;
import org.springframework.cloud.client.circuitbreaker.ReactiveCircuitBreaker;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A reactive circuit breaker whose fallback cannot hide a skipped call from the transaction that assembled it. Thread-safe. */
record TransactionalReactiveBreaker(String id, ReactiveCircuitBreaker delegate, Supplier<BreakerRuns> runs)
        implements ReactiveCircuitBreaker {

    @Override
    public <T> Mono<T> run(Mono<T> work, Function<Throwable, Mono<T>> fallback) {
        return runs.get()
                .begin(id)
                .map(run -> delegate.run(
                        work.doOnSubscribe(subscription -> run.started()).doOnError(failure -> run.failed()),
                        reporting(run, fallback)))
                .orElseGet(() -> delegate.run(work, fallback));
    }

    @Override
    public <T> Flux<T> run(Flux<T> work, Function<Throwable, Flux<T>> fallback) {
        return runs.get()
                .begin(id)
                .map(run -> delegate.run(
                        work.doOnSubscribe(subscription -> run.started()).doOnError(failure -> run.failed()),
                        reporting(run, fallback)))
                .orElseGet(() -> delegate.run(work, fallback));
    }

    private static <R> Function<Throwable, R> reporting(BreakerRuns.Run run, Function<Throwable, R> fallback) {
        return cause -> {
            run.fallingBack(cause);
            return fallback.apply(cause);
        };
    }
}
