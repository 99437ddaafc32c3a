package io.distlock.txn.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class EngineThreadsTests {

    private static final ThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    @Test
    void callThreadDoesNotKeepTheTenantOfTheCallerThatStartedIt() throws Exception {
        DistributedTransactionProperties.Participants defaults = new Binder(
                        new MapConfigurationPropertySource(Map.of()))
                .bindOrCreate("participants", DistributedTransactionProperties.Participants.class);
        EngineThreads threads = new EngineThreads("test", defaults, false, List.of());
        TENANT.set("north");
        try {
            assertThat(threads.calls().submit(TENANT::get).get()).isNull();
        } finally {
            TENANT.remove();
            threads.close(Duration.ZERO);
        }
    }
}
