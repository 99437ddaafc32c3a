package io.distlock.lock.autoconfigure.redis;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.ChangedLibrary;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

class LettuceServersTests {

    @Test
    void unreadableAddressIsNotReplacedByTheDefault() {
        ChangedLibrary library = ChangedLibrary.without(LettuceConnectionFactory.class.getName(), "configuration");

        assertThatThrownBy(() -> library.run(FixedNodes.class))
                .hasMessageStartingWith("Locks on Redis cannot work with this version of Spring Data Redis");
    }

    static final class FixedNodes implements Callable<String> {

        @Override
        public String call() {
            var nodes = new RedisStaticMasterReplicaConfiguration("redis-1", 6379);
            return LettuceServers.of(new LettuceConnectionFactory(nodes)).toString();
        }
    }
}
