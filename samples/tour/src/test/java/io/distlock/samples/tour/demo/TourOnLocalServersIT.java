package io.distlock.samples.tour.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.demo.DemoRedis;
import io.distlock.samples.tour.AbstractTourIT;
import io.distlock.samples.tour.Ledger;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;

/** Runs the application's test without Docker. The servers stop with the context. */
@Tag("smoke")
@DirtiesContext
@ContextConfiguration(initializers = {TourOnLocalServersIT.DurableRedis.class, DemoZooKeeper.class})
class TourOnLocalServersIT extends AbstractTourIT {

    @Test
    void depositSurvivesABrokenConnection(@Autowired Ledger accounts, @Autowired RedisNode server) {
        Pattern pausedClient = Pattern.compile("(?m)^id=(\\d+) .* flags=b ");
        server.command("CLIENT", "PAUSE", Long.toString(TestTimeout.LIMIT.toMillis()), "WRITE");
        CompletableFuture<Long> balance = CompletableFuture.supplyAsync(() -> accounts.deposit("dora", 100));
        try {
            Matcher paused = await().atMost(TestTimeout.LIMIT)
                    .until(() -> pausedClient.matcher(server.command("CLIENT", "LIST")), Matcher::find);
            server.command("CLIENT", "KILL", "ID", paused.group(1));
        } finally {
            server.command("CLIENT", "UNPAUSE");
        }

        assertThat(balance).succeedsWithin(TestTimeout.LIMIT).isEqualTo(100L);
    }

    static class DurableRedis implements ApplicationContextInitializer<ConfigurableApplicationContext> {

        @Override
        public void initialize(ConfigurableApplicationContext context) {
            new DemoRedis(RedisOptions.defaults().withAppendOnly()).initialize(context);
        }
    }
}
