package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.boot3tests.locks.LockApplication;
import io.distlock.boot3tests.locks.LockApplication.Work;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.test.FaultyLockStore;
import io.distlock.lock.test.autoconfigure.AutoConfigureTestLocks;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** {@code distlock-test} replaces all stores. */
@SpringBootTest(
        classes = LockApplication.class,
        properties = {"distlock.txn.enabled=false", "distlock.consensus.enabled=false"})
@AutoConfigureTestLocks
class TestLocksIT {

    @Test
    void outageFailsTheMethod(@Autowired Work work, @Autowired FaultyLockStore store) {
        work.redis("a", () -> {});

        store.goAway();

        assertThatThrownBy(() -> work.redis("b", () -> {})).isInstanceOf(LockStoreException.class);
    }
}
