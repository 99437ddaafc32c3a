package io.distlock.sameness;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.ReleaseTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** A service with a method for each {@link Form}, and its twin without locks. */
final class Services {

    private static final String LOCK = "order";

    private Services() {}

    /** A bean that holds the code of the next call. As an argument, that code would pass all entities of the request. */
    static class Body {

        private Runnable next = () -> {};

        void set(Runnable code) {
            next = code;
        }

        void run(@Nullable Object unusedArgument) {
            next.run();
        }
    }

    /** An argument that is neither an entity, a record nor a collection. */
    static final class Command {

        final Object order;

        Command(Object order) {
            this.order = Objects.requireNonNull(order);
        }
    }

    static class Plain {

        final Body body;

        Plain(Body body) {
            this.body = body;
        }

        public void bare(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Transactional
        public void transactional(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Transactional
        public void read(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Transactional
        public void afterMethod(long key, @Nullable Object argument) {
            body.run(argument);
        }

        public void run(long key, @Nullable Object argument) {
            body.run(argument);
        }

        public void handle(long key, Form form) {
            body.run(null);
        }
    }

    static class Locking extends Plain {

        private final LockManager locks;

        Locking(Body body, LockManager locks) {
            super(body);
            this.locks = locks;
        }

        @Override
        @DistributedLock(name = LOCK, key = "#key")
        public void bare(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Override
        @DistributedLock(name = LOCK, key = "#key")
        @Transactional
        public void transactional(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Override
        @DistributedLock(name = LOCK, key = "#key")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void requiresNew(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Override
        @DistributedLock(name = LOCK, key = "#key", mode = LockMode.READ)
        @Transactional
        public void read(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Override
        @DistributedLock(name = LOCK, key = "#key", release = ReleaseTime.AFTER_METHOD)
        @Transactional
        public void afterMethod(long key, @Nullable Object argument) {
            body.run(argument);
        }

        @Override
        public void run(long key, @Nullable Object argument) {
            locks.run(LockRequest.of(LOCK, key), () -> body.run(argument));
        }

        @Override
        @SuppressWarnings("try")
        public void handle(long key, Form form) {
            LockRequest exclusive = LockRequest.of(LOCK, key);
            LockRequest request =
                    switch (form) {
                        case READ_HANDLE -> exclusive.withMode(LockMode.READ);
                        case AFTER_METHOD_HANDLE -> exclusive.withRelease(ReleaseTime.AFTER_METHOD);
                        default -> exclusive;
                    };
            try (LockHandle handle = locks.acquire(request);
                    LockContext.Scope scope = form == Form.BOUND_HANDLE ? handle.bind() : null) {
                body.run(null);
            }
        }
    }
}
