package io.distlock.lock.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.lock.interceptor.call.WorkObserver;
import io.distlock.lock.interceptor.call.WorkThreads;
import io.distlock.lock.interceptor.operation.LockOperationSource;
import io.distlock.lock.interceptor.optimistic.OptimisticSupport;
import io.distlock.lock.interceptor.session.SessionCaches;
import java.util.function.Supplier;

/**
 * What annotated methods run with.
 *
 * @param managers asked for when the first annotated method is called
 * @param optimistic asked only when a method with mode OPTIMISTIC is called
 * @param operations reads the annotations
 * @param threads run work whose lock comes when its caller has gone on
 * @param observer asked for when the first annotated method is called; is told of each call that has its lock
 * @param sessions makes reads under a lock fresh
 * @param problems the reporter of the application
 */
public record LockAdviceParts(
        Supplier<LockManagers> managers,
        OptimisticSupport optimistic,
        LockOperationSource operations,
        WorkThreads threads,
        Supplier<WorkObserver> observer,
        SessionCaches sessions,
        Problems problems) {}
