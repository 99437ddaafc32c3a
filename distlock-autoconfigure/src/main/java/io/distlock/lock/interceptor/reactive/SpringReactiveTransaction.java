package io.distlock.lock.interceptor.reactive;

import io.distlock.lock.interceptor.call.AnnotatedLocks.AnnotatedLock;
import io.distlock.lock.interceptor.call.JointRelease;
import org.springframework.transaction.NoTransactionException;
import org.springframework.transaction.reactive.TransactionContext;
import org.springframework.transaction.reactive.TransactionContextManager;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;

/** The transaction in Reactor's context. Its resources carry the locks that wait for its end. */
record SpringReactiveTransaction(TransactionSynchronizationManager manager, TransactionLocks locks)
        implements EnclosingTransaction {

    /** Empty if there is none. */
    static Mono<EnclosingTransaction> current() {
        return TransactionContextManager.currentContext()
                .filter(context -> context.getSynchronizations() != null && context.isActualTransactionActive())
                .map(SpringReactiveTransaction::of)
                .onErrorResume(NoTransactionException.class, none -> Mono.empty());
    }

    private static EnclosingTransaction of(TransactionContext context) {
        synchronized (context) { // concurrent calls share its resources, which are not thread-safe
            Object locks =
                    context.getResources().computeIfAbsent(TransactionLocks.class, key -> new TransactionLocks());
            return new SpringReactiveTransaction(
                    new TransactionSynchronizationManager(context), (TransactionLocks) locks);
        }
    }

    @Override
    public void keep(JointRelease release, TransactionLocks.Turn turn) {
        AnnotatedLock lock = release.lock();
        TransactionSynchronization synchronization = new TransactionSynchronization() {
            @Override
            public Mono<Void> beforeCommit(boolean readOnly) {
                return Mono.fromRunnable(lock::requireNotLost);
            }

            @Override
            public Mono<Void> afterCompletion(int status) {
                return Mono.fromRunnable(() -> {
                    locks.remove(lock.handle());
                    release.transactionEnded();
                });
            }
        };
        synchronized (locks) { // concurrent calls share the synchronizations too
            manager.registerSynchronization(synchronization);
            release.transactionBegun();
            turn.keep(lock.handle());
        }
    }
}
