package io.distlock.lock.interceptor.reactive;

import io.distlock.lock.LockContext;
import io.distlock.lock.interceptor.call.LockedCall;
import io.distlock.lock.interceptor.operation.ReturnKind;
import java.util.Objects;
import java.util.function.Supplier;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.ContinuationInterceptor;
import kotlin.coroutines.CoroutineContext;
import kotlinx.coroutines.CoroutineDispatcher;
import kotlinx.coroutines.channels.BufferOverflow;
import kotlinx.coroutines.flow.Flow;
import kotlinx.coroutines.flow.FlowKt;
import kotlinx.coroutines.reactive.ReactiveFlowKt;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Runs a Kotlin suspending function, or a function that returns a {@code Flow}, as a {@link ReactiveCall}. Advice on a suspending function
 * returns a publisher, which Spring's proxy awaits. Loaded only for such methods, because Kotlin is optional.
 */
public record CoroutineCall(LockedCall call, @Nullable ThreadBoundTransactions threadTransactions) {

    public Object run() {
        ReturnKind kind = call.operation().returnKind();
        if (kind == ReturnKind.FLOW) {
            return (Flow<Object>) (collector, continuation) ->
                    unbuffered(locked(continuation.getContext())).collect(collector, continuation);
        }
        @Nullable Object[] arguments = call.invocation().getArguments();
        Continuation<?> caller = (Continuation<?>) Objects.requireNonNull(arguments[arguments.length - 1]);
        Flux<Object> locked = locked(caller.getContext());
        return kind == ReturnKind.SUSPEND ? locked.singleOrEmpty() : locked;
    }

    public static Object failed(ReturnKind kind, Throwable failure) {
        if (kind == ReturnKind.SUSPEND) {
            return Mono.error(failure);
        }
        return kind == ReturnKind.FLOW ? ReactiveFlowKt.asFlow(Flux.error(failure)) : Flux.error(failure);
    }

    private Flux<Object> locked(CoroutineContext caller) {
        Supplier<LockedWork> work = call.operation().returnKind() == ReturnKind.SUSPEND
                ? () -> new SuspendingWork(call, caller)
                : () -> new FlowWork(call, caller);
        return new ReactiveCall(call, threadTransactions).locked(work, () -> locksOfThread(caller));
    }

    /**
     * A coroutine in {@code runBlocking} shares the locks of the blocked thread. An unconfined coroutine runs on the stack of whoever
     * resumed it, so the locks of its thread may belong to unrelated work.
     */
    private static LockContext locksOfThread(CoroutineContext caller) {
        return caller.get(ContinuationInterceptor.Key) instanceof CoroutineDispatcher dispatcher
                        && dispatcher.isDispatchNeeded(caller)
                ? LockContext.current()
                : LockContext.empty();
    }

    /** With the default buffer, the flow would run ahead of its collector and release the lock early. */
    static Flow<Object> unbuffered(Flux<Object> elements) {
        return FlowKt.buffer(ReactiveFlowKt.asFlow(elements), 0, BufferOverflow.SUSPEND);
    }
}
