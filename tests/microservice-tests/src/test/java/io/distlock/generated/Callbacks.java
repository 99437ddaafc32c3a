package io.distlock.generated;

import java.util.ArrayList;
import java.util.List;
import org.springframework.core.annotation.Order;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Transactional listeners, a plain synchronization, and the common executor that queues a transaction's actions in a thread-local list. Thread-safe. */
class Callbacks {

    record Actions(Runnable beforeCommit, Runnable afterCommit, Runnable afterRollback, Runnable afterCompletion) {

        void complete(int status) {
            if (status == TransactionSynchronization.STATUS_ROLLED_BACK) {
                afterRollback.run();
            }
            afterCompletion.run();
        }
    }

    private static final ThreadLocal<List<Actions>> QUEUE = new ThreadLocal<>();

    @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
    public void beforeCommit(Actions event) {
        event.beforeCommit().run();
    }

    @Order(1)
    @TransactionalEventListener
    public void afterCommit(Actions event) {
        event.afterCommit().run();
    }

    @Order(1)
    @TransactionalEventListener(phase = TransactionPhase.AFTER_ROLLBACK)
    public void afterRollback(Actions event) {
        event.afterRollback().run();
    }

    @Order(2)
    @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
    public void afterCompletion(Actions event) {
        event.afterCompletion().run();
    }

    static void register(Actions actions) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                actions.afterCommit().run();
            }

            @Override
            public void afterCompletion(int status) {
                actions.complete(status);
            }
        });
    }

    static void queue(Actions actions) {
        if (QUEUE.get() == null) {
            QUEUE.set(new ArrayList<>());
            TransactionSynchronizationManager.registerSynchronization(new QueueSynchronization());
        }
        QUEUE.get().add(actions);
    }

    /** Returns whether this thread had a queue. */
    static boolean removeQueue() {
        boolean present = QUEUE.get() != null;
        QUEUE.remove();
        return present;
    }

    private static final class QueueSynchronization implements TransactionSynchronization {

        private List<Actions> suspended = List.of();

        @Override
        public void suspend() {
            suspended = QUEUE.get();
            QUEUE.remove();
        }

        @Override
        public void resume() {
            QUEUE.set(suspended);
        }

        @Override
        public void beforeCommit(boolean readOnly) {
            QUEUE.get().forEach(actions -> actions.beforeCommit().run());
        }

        @Override
        public void afterCommit() {
            QUEUE.get().forEach(actions -> actions.afterCommit().run());
        }

        @Override
        public void afterCompletion(int status) {
            QUEUE.get().forEach(actions -> actions.complete(status));
            QUEUE.remove();
        }
    }
}
