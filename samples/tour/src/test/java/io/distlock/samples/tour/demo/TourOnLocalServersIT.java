package io.distlock.samples.tour.demo;

import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.demo.DemoRedis;
import io.distlock.samples.tour.AbstractTourIT;
import org.junit.jupiter.api.Tag;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;

/** Runs the application's test without Docker. The servers stop with the context. */
@Tag("smoke")
@DirtiesContext
@ContextConfiguration(initializers = {TourOnLocalServersIT.DurableRedis.class, DemoZooKeeper.class})
class TourOnLocalServersIT extends AbstractTourIT {

    static class DurableRedis implements ApplicationContextInitializer<ConfigurableApplicationContext> {

        @Override
        public void initialize(ConfigurableApplicationContext context) {
            new DemoRedis(RedisOptions.defaults().withAppendOnly()).initialize(context);
        }
    }
}
