package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.autoconfigure.LogScope;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteKeys;
import io.distlock.txn.remote.RemoteRuntime;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.support.GenericApplicationContext;

class ServiceLogProbeTests {

    /** A probe is signed on the thread that starts it, which reads the clock. */
    private final AtomicInteger signed = new AtomicInteger();

    /** OpenFeign and the load balancer refresh child contexts while the application starts. */
    @Test
    void probesStartWithTheOwnContextAndNotWithAChild() {
        try (GenericApplicationContext parent = new GenericApplicationContext();
                GenericApplicationContext child = new GenericApplicationContext(parent)) {
            parent.registerBean(ServiceLogs.class, this::serviceLogs);
            parent.registerBean(SmartInitializingSingleton.class, () -> () -> {
                child.refresh();
                assertThat(signed).hasValue(0);
                assertThat(parent.getBean(ServiceLogs.class).isReachable("stock"))
                        .isEmpty();
            });

            parent.refresh();

            await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(
                            parent.getBean(ServiceLogs.class).details().toString())
                    .contains("stock=unreachable"));
            assertThat(parent.getBean(ServiceLogs.class).isReachable("stock")).contains(false);
        }
    }

    private ServiceLogs serviceLogs() {
        InstantSource clock = () -> Instant.ofEpochMilli(signed.incrementAndGet());
        RemoteKeys keys = new RemoteKeys("default", Map.of("default", Pod.SECRET.getBytes(StandardCharsets.UTF_8)));
        RemoteRuntime runtime = new RemoteRuntime(keys, clock, System::nanoTime, new SecureRandom());
        return new ServiceLogs(
                new HttpParticipants(
                        Map.of("stock", runtime), (service, probe) -> new RemoteCalls.Answer(503, List.of())),
                "order",
                LogScope.SERVICE);
    }
}
