package io.distlock.samples.tour.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperNode;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.http.MediaType;
import org.springframework.web.client.RestClient;

/** Runs the demo, which checks its own results, and does what it proposes. */
@ExtendWith(OutputCaptureExtension.class)
class TourDemoIT {

    @Test
    void showsEachFeatureAndKeepsRunning(CapturedOutput console) throws Exception {
        try (ConfigurableApplicationContext tour = run()) {
            String url = "http://127.0.0.1:" + tour.getEnvironment().getProperty("local.server.port");
            Actuator actuator = new Actuator(url);

            assertThat(console.getOut())
                    .containsPattern("optimistic on Redis +\\d+ counted, 0 lost.* counted, [1-9]\\d* lost")
                    .containsPattern("@DistributedTransaction +2 books +PREPARED +PREPARED +committed +8 +70")
                    .containsPattern("3 books +\\S+ +ROLLBACK +rolled back +6 +40")
                    .containsPattern("Redis is killed +OPEN")
                    .containsPattern("Redis is restarted +CLOSED")
                    .contains(url + "/actuator/distlock");
            assertThat(actuator.count("distlock.lost")).isZero();
            assertThat(order(url, 1)).isEqualTo(200);
            assertThat(order(url, 2)).isEqualTo(422);
            assertThat(order(url, 0)).isEqualTo(400);
            await().atMost(TestTimeout.LIMIT).untilAsserted(() -> {
                assertThat(actuator.get("/locks").path("locks").toString()).contains("report");
                assertThat(actuator.get("/transactions").path("transactions").toString())
                        .contains("slow-order");
            });
        }
    }

    @Test
    void usesTheServersOfTheUserRepeatedlyAndNeverStopsThem(CapturedOutput console) throws Exception {
        try (RedisNode redis = RedisNode.start(RedisOptions.defaults().withAppendOnly());
                ZooKeeperNode zooKeeper = ZooKeeperNode.start()) {
            String[] servers = {
                "--spring.data.redis.host=" + redis.host(),
                "--spring.data.redis.port=" + redis.port(),
                "--distlock.zookeeper.connect-string=" + zooKeeper.connectString()
            };
            long pid = redis.pid();

            run(servers).close();
            run(servers).close();

            assertThat(console.getOut()).contains("your Redis and your ZooKeeper", "The outage is skipped");
            assertThat(redis.command("INFO", "server")).contains("process_id:" + pid);
        }
    }

    @Test
    void orderGets503WhileRedisIsDown() throws Exception {
        try (ConfigurableApplicationContext context = run()) {
            String url = "http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port");

            context.getBean(RedisNode.class).kill();

            assertThat(order(url, 1)).isEqualTo(503);
        }
    }

    @Test
    void lostUpdateFailsTheRun() {
        assertThatIllegalStateException()
                .isThrownBy(() -> run("--distlock.locks.views.mode=read"))
                .withMessageContaining("The lock pessimistic on Redis failed");
    }

    private static ConfigurableApplicationContext run(String... settings) throws Exception {
        Stream<String> forBusyMachines = Stream.of(
                "--server.port=0",
                "--spring.data.redis.timeout=8s",
                "--distlock.redis.command-timeout=8s",
                "--distlock.zookeeper.command-timeout=8s");
        return TourDemo.run(Stream.concat(forBusyMachines, Stream.of(settings)).toArray(String[]::new));
    }

    private static int order(String url, int books) {
        return RestClient.create(url)
                .post()
                .uri("/orders")
                .contentType(MediaType.APPLICATION_JSON)
                .body("{\"customer\":\"alice\",\"item\":\"book\",\"quantity\":%s}".formatted(books))
                .exchangeForRequiredValue(
                        (request, response) -> response.getStatusCode().value());
    }
}
