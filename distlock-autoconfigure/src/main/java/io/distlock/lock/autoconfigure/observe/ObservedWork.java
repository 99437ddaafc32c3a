package io.distlock.lock.autoconfigure.observe;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockKey;
import io.distlock.lock.interceptor.call.ActionInvocation;
import io.distlock.lock.interceptor.call.LockedCall;
import io.distlock.lock.interceptor.call.WorkObserver;
import io.distlock.lock.interceptor.operation.ReturnKind;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;

/** Observes what annotated methods do under their locks as {@code distlock.work}, until a stage or a publisher ends. Thread-safe. */
record ObservedWork(ObservationRegistry registry, NameTags names) implements WorkObserver {

    @Override
    public @Nullable Object observe(LockedCall call, Work work) throws Throwable {
        LockKey key = call.request().key();
        Observation observation = Observation.createNotStarted("distlock.work", registry)
                .contextualName("work under " + key.name())
                .lowCardinalityKeyValue("name", names.of(key))
                .highCardinalityKeyValue("key", key.encodedKey())
                .start();
        Object result;
        try (Observation.Scope scope = observation.openScope()) {
            result = work.run();
        } catch (Throwable failure) {
            observation.error(failure);
            observation.stop();
            throw failure;
        }
        switch (call.operation().returnKind()) {
            case STAGE, PLAIN -> {
                if (result instanceof CompletionStage<?> stage
                        && (call.operation().returnKind() == ReturnKind.STAGE
                                || call.invocation() instanceof ActionInvocation)) {
                    stage.whenComplete((value, failure) -> end(observation, failure));
                    return result;
                }
            }
            case MONO, FLUX, SUSPEND, SUSPEND_FLOW, FLOW -> {
                if (result instanceof Publisher<?> publisher) {
                    return Subscribed.within(observation, publisher);
                }
            }
        }
        observation.stop();
        return result;
    }

    private static void end(Observation observation, @Nullable Throwable failure) {
        if (failure != null) {
            observation.error(Stages.cause(failure));
        }
        observation.stop();
    }

    /** Loaded only where there are publishers. */
    private static final class Subscribed {

        static Publisher<?> within(Observation observation, Publisher<?> publisher) {
            Flux<?> work = Flux.from(publisher)
                    .doOnError(observation::error)
                    .doFinally(signal -> observation.stop())
                    .contextWrite(context -> context.put(ObservationThreadLocalAccessor.KEY, observation));
            return (Publisher<Object>) subscriber -> {
                try (Observation.Scope scope = observation.openScope()) {
                    work.subscribe(subscriber);
                }
            };
        }
    }
}
