package io.distlock.txn.autoconfigure.joined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.ZooKeeperServer;
import io.distlock.diagnostics.catalog.TransactionProblem;
import javax.sql.DataSource;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.Locker;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.util.function.ThrowingConsumer;

/** Writes under Curator's mutex. */
class CuratorLockIT {

    private static ZooKeeperServer zooKeeper;
    private static CuratorFramework client;

    enum Release {
        IN_FINALLY,
        WITHOUT_FINALLY,
        AS_RESOURCE
    }

    @BeforeAll
    static void start() {
        zooKeeper = ZooKeeperServer.start();
        client = CuratorFrameworkFactory.newClient(zooKeeper.connectString(), new RetryOneTime(1));
        client.start();
    }

    @AfterAll
    static void stop() {
        client.close();
        zooKeeper.close();
    }

    @ParameterizedTest
    @EnumSource
    void onlyAWriteUnderAMutexThatEndsBeforeTheCommitIsRejected(Release release) {
        InterProcessMutex mutex = new InterProcessMutex(client, "/stock");
        ThrowingConsumer<Runnable> locked = work -> under(mutex, release, work);

        JoinedApplication.runner()
                .withUserConfiguration(OneDatabase.class, OtherLockTests.Application.class)
                .run(context -> {
                    DataSource database = context.getBean(DataSource.class);
                    ThrowingConsumer<Runnable> committed = work -> JoinedApplication.commit(context, work);

                    assertThatThrownBy(() -> committed.accept(
                                    () -> locked.accept(() -> JoinedApplication.insert(database, "inside"))))
                            .hasMessageContaining(TransactionProblem.OTHER_LOCK_LIBRARY.tag());
                    locked.accept(() -> committed.accept(() -> JoinedApplication.insert(database, "enclosed")));
                    committed.accept(() -> {
                        locked.accept(() -> JoinedApplication.notes(database));
                        JoinedApplication.insert(database, "after");
                    });

                    assertThat(JoinedApplication.notes(database)).containsExactlyInAnyOrder("enclosed", "after");
                    assertThat(mutex.isAcquiredInThisProcess()).isFalse();
                });
    }

    private static void under(InterProcessMutex mutex, Release release, Runnable work) throws Exception {
        switch (release) {
            case IN_FINALLY -> {
                mutex.acquire();
                try {
                    work.run();
                } finally {
                    mutex.release();
                }
            }
            case WITHOUT_FINALLY -> {
                mutex.acquire();
                work.run();
                mutex.release();
            }
            case AS_RESOURCE -> {
                try (Locker locker = new Locker(mutex)) {
                    work.run();
                }
            }
        }
    }
}
