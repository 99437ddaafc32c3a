package io.distlock.lock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockRequest;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** An empty ZooKeeper in the place of the former one, as after the loss of all its disks. */
class ReplacedEnsembleIT {

    private static final LockRequest REQUEST = LockRequest.of("stock", "sku-1").withWaitTime(TestTimeout.LIMIT);

    @Test
    void lockIsLostAndTokensBeginAgain() {
        try (ZooKeeperLockServer server = ZooKeeperLockServer.start();
                LockNodes nodes = new LockNodes()) {
            LockNode node = nodes.start(server.address(Duration.ofSeconds(2)));
            for (int i = 0; i < 50; i++) {
                node.acquire(LockRequest.of("writes", i).withWaitTime(TestTimeout.LIMIT))
                        .close(); // a release can fail, because a pause can end the short session
            }
            LockHandle former = node.acquire(REQUEST);

            server.zooKeeper().restartEmpty();

            Awaitility.await("the former holder knows")
                    .atMost(TestTimeout.LIMIT)
                    .until(() -> !former.isValid());
            LockHandle next = node.acquire(REQUEST);
            assertThat(next.fencingToken()).isLessThan(former.fencingToken());
        }
    }
}
