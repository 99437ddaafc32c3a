package io.distlock.lock.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockKey;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.memory.MemoryLockStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadLockTests extends ThreadLockContract {

    private final MemoryLockStore store = MemoryLockStore.create();
    private final List<LockEngine> engines = new ArrayList<>();

    @AfterEach
    void close() {
        engines.forEach(LockEngine::close);
    }

    @Test
    void readerDoesNotHoldTheWriteLockButAWriterHoldsBoth() {
        LockEngine engine = process();
        LockRequest request = LockRequest.of("stock");
        ThreadLock read = ThreadLocks.of(engine).get(request.withMode(LockMode.READ));
        ThreadLock write = ThreadLocks.of(engine).get(request.withMode(LockMode.WRITE));

        read.lock();
        assertThat(write.isHeldByCurrentThread()).isFalse();
        assertThat(ThreadLocks.of(engine).get(request).isHeldByCurrentThread()).isFalse();
        assertThat(read.isHeldByCurrentThread()).isTrue();
        read.unlock();

        write.lock();
        read.lock();
        assertThat(write.isHeldByCurrentThread()).isTrue();
        write.unlock();
        assertThat(read.isHeldByCurrentThread()).isTrue();
        read.unlock();
        assertThat(engine.isLocked(request.key())).isFalse();
    }

    @Override
    protected LockEngine process() {
        LockEngine engine = LockEngine.start(store);
        engines.add(engine);
        return engine;
    }

    @Override
    protected void forceRelease(LockKey key, long token) {
        store.forceRelease(key, token);
    }
}
