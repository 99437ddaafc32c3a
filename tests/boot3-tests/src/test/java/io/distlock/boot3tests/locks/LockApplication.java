package io.distlock.boot3tests.locks;

import io.distlock.lock.DistributedLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;

/** Has a lock on each store, and a ShedLock job. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableSchedulerLock(defaultLockAtMostFor = "10m")
@Import(LockApplication.Work.class)
public class LockApplication {

    /** Runs actions under locks. */
    public static class Work {

        @DistributedLock(name = "redis", key = "#key", waitTime = "0s")
        public void redis(String key, Runnable action) {
            action.run();
        }

        @DistributedLock(name = "zookeeper", key = "#key", waitTime = "0s", store = "zookeeper")
        public void zookeeper(String key, Runnable action) {
            action.run();
        }

        @DistributedLock(name = "jdbc", key = "#key", waitTime = "0s", store = "jdbc")
        @Transactional
        public void jdbc(String key, Runnable action) {
            action.run();
        }

        @DistributedLock(name = "quorum", key = "#key", waitTime = "0s", store = "quorum")
        public void quorum(String key, Runnable action) {
            action.run();
        }

        @SchedulerLock(name = "report", lockAtLeastFor = "5m")
        public void report(Runnable action) {
            action.run();
        }
    }
}
