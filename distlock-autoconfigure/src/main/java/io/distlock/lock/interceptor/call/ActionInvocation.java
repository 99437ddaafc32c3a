package io.distlock.lock.interceptor.call;

import io.distlock.lock.LockManager;
import io.distlock.lock.LockManager.LockedCallable;
import io.distlock.lock.LockRequest;
import io.distlock.lock.OnBusy;
import io.distlock.lock.OnLost;
import io.distlock.lock.ReleaseTime;
import io.distlock.lock.interceptor.operation.LockOperation;
import io.distlock.lock.interceptor.operation.ReturnKind;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Presents the action of {@link LockManager#call} as the invocation of an annotated method that has no other advice. */
public record ActionInvocation(LockManager manager, LockedCallable<?, ?> action) implements MethodInvocation {

    private static final Method CALL =
            ClassUtils.getMethod(LockManager.class, "call", LockRequest.class, LockedCallable.class);

    /** Returns the annotation that a request stands for. It always throws if the lock is busy, because it has no result to skip to. */
    public static LockOperation operation(LockRequest request, String store, OnLost onLost, ReleaseTime release) {
        return operation(request, store, onLost, release, ReturnKind.PLAIN);
    }

    /** Presents the unfinished work of a call as a reentrant call of a method that returns it. */
    public static LockedCall continuing(LockedCall call, CompletionStage<?> work) {
        LockOperation outer = call.operation();
        return new LockedCall(
                new ActionInvocation(call.manager(), () -> work),
                operation(outer.template(), outer.store(), outer.onLost(), outer.release(), ReturnKind.STAGE),
                call.manager(),
                call.request(),
                call.annotatedLocks(),
                call.data(),
                call.threads(),
                WorkObserver.NONE);
    }

    private static LockOperation operation(
            LockRequest request, String store, OnLost onLost, ReleaseTime release, ReturnKind kind) {
        return new LockOperation(
                CALL,
                request,
                store,
                Optional.empty(),
                List.of(),
                Optional.empty(),
                OnBusy.THROW,
                Optional.empty(),
                onLost,
                release,
                true,
                kind,
                Optional.empty());
    }

    @Override
    public @Nullable Object proceed() throws Exception {
        return action.call();
    }

    @Override
    public Method getMethod() {
        return CALL;
    }

    @Override
    public Object[] getArguments() {
        return new Object[0];
    }

    @Override
    public @Nullable Object getThis() {
        return null;
    }

    @Override
    public AccessibleObject getStaticPart() {
        return CALL;
    }
}
