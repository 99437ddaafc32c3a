package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.autoconfigure.synchronization.SpringInternals;
import io.distlock.txn.autoconfigure.synchronization.SynchronizationKind;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ReflectionUtils;

/** Reports callbacks that follow the local transaction of a try instead of the distributed transaction. Thread-safe. */
final class TryCallbacks {

    private static final Log log = LogFactory.getLog(TryCallbacks.class);

    private final Problems problems;
    private final Map<Class<?>, Boolean> localFences = new ConcurrentHashMap<>();

    TryCallbacks(Problems problems) {
        this.problems = problems;
    }

    /** Call after the try has returned and before its local transaction commits, so that a rejection rolls it back. */
    void check(Class<?> type, Method method) {
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return;
        }
        for (TransactionSynchronization synchronization : TransactionSynchronizationManager.getSynchronizations()) {
            Optional<String> callback = Optional.empty();
            try {
                callback = afterCommitCallback(synchronization);
            } catch (RuntimeException | LinkageError e) {
                log.debug("Cannot inspect " + synchronization.getClass().getName(), e);
            }
            if (callback.isPresent() && hasLocalTransaction(type)) {
                problems.report(TccProblem.CALLBACK_IN_TRY, type.getName(), method.getName(), callback.get());
            }
        }
    }

    boolean hasLocalTransaction(Class<?> type) {
        return localFences.computeIfAbsent(type, key -> {
            TccParticipant participant = AnnotatedElementUtils.findMergedAnnotation(key, TccParticipant.class);
            return participant != null && participant.fence() == Fence.LOCAL_TX;
        });
    }

    /** Ignores synchronizations that only implement {@code afterCompletion}, because libraries use that for cleanup. */
    private static Optional<String> afterCommitCallback(TransactionSynchronization synchronization) {
        Class<?> callbackClass = synchronization.getClass();
        TransactionalApplicationListener<?> listener =
                SpringInternals.listenerOf(synchronization).orElse(null);
        if (listener != null) {
            return listener.getTransactionPhase() == TransactionPhase.BEFORE_COMMIT
                    ? Optional.empty()
                    : Optional.of(
                            listener.getListenerId().isEmpty()
                                    ? listener.getClass().getName()
                                    : listener.getListenerId());
        }
        Method afterCommit = ReflectionUtils.findMethod(callbackClass, "afterCommit");
        boolean overridden = afterCommit != null && afterCommit.getDeclaringClass() != TransactionSynchronization.class;
        return overridden && !SynchronizationKind.of(synchronization).followsLocalCommit()
                ? Optional.of(callbackClass.getName())
                : Optional.empty();
    }
}
