package io.distlock.boot3.redis;

import io.distlock.lock.autoconfigure.redis.RedisDetails;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/** Lets the lock store {@code redis} find the servers that {@code spring.data.redis.*}, Testcontainers or Docker Compose name. */
@AutoConfiguration
@ConditionalOnClass({RedisDetails.class, RedisConnectionFactory.class})
public final class Boot3RedisAutoConfiguration {

    @Bean
    RedisDetails distlockRedisDetails(BeanFactory beans) {
        return new Boot3RedisDetails(beans);
    }
}
