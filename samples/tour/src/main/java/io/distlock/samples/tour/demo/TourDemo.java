package io.distlock.samples.tour.demo;

import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.ZooKeeperNode;
import io.distlock.devservers.demo.DemoRedis;
import io.distlock.samples.tour.TourApplication;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts the application with its servers, shows each feature, and leaves the application running. A wrong result ends it with an exception. */
public final class TourDemo {

    private static final Map<String, Object> QUIET = Map.of(
            "demo.introduction", "A tour of locks, two-phase commit, a circuit breaker and Actuator. Starting ...",
            "spring.main.banner-mode", "off",
            "logging.level.root", "warn",
            "logging.level.org.apache.zookeeper", "error",
            "logging.pattern.console", "%d{HH:mm:ss} %-5level %msg%n");

    private TourDemo() {}

    public static void main(String[] args) throws InterruptedException, ExecutionException {
        run(args);
    }

    static ConfigurableApplicationContext run(String... args) throws InterruptedException, ExecutionException {
        VoteRecorder votes = new VoteRecorder();
        SpringApplication application = new SpringApplication(TourApplication.class);
        application.setDefaultProperties(QUIET);
        application.addInitializers(
                new DemoRedis(RedisOptions.defaults().withAppendOnly()),
                new DemoZooKeeper(),
                context -> context.getBeanFactory().addBeanPostProcessor(votes));
        ConfigurableApplicationContext context = application.run(args);
        try {
            show(context, votes);
        } catch (RuntimeException | ExecutionException e) {
            context.close();
            throw e;
        }
        return context;
    }

    private static void show(ConfigurableApplicationContext context, VoteRecorder votes)
            throws InterruptedException, ExecutionException {
        String url = "http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port");
        Actuator actuator = new Actuator(url);
        Optional<RedisNode> redis =
                context.getBeanProvider(RedisNode.class).stream().findFirst();
        Optional<ZooKeeperNode> zooKeeper =
                context.getBeanProvider(ZooKeeperNode.class).stream().findFirst();
        System.out.printf(
                "It uses %s and %s.%n",
                redis.map(own -> "its own Redis on port " + own.port()).orElse("your Redis"),
                zooKeeper.map(own -> "its own ZooKeeper on port " + own.port()).orElse("your ZooKeeper"));

        new LockSection(context).show();
        new TransactionSection(context, votes).show();
        new OutageSection(context, actuator).show(redis);
        new ActuatorSection(actuator).show();
        BackgroundWork.start(context);
        System.out.print(
                """

                The application runs until Ctrl+C, with a contended lock and a slow order for the console to show:
                  %1$s/actuator/distlock
                  curl -X POST %1$s/pages/home/views
                  curl %1$s/orders -H 'Content-Type: application/json' -d '{"customer":"alice","item":"book","quantity":1}'
                  curl %1$s/orders -H 'Content-Type: application/json' -d '{"customer":"alice","item":"book","quantity":99}'
                  curl %1$s/actuator/health
                """
                        .formatted(url));
    }
}
