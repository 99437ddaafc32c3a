package io.distlock.samples.tour;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Declares two participants. The coordinator finds every {@code TransactionParticipant} bean. */
@SpringBootApplication
public class TourApplication {

    public static void main(String[] args) {
        SpringApplication.run(TourApplication.class, args);
    }

    @Bean
    Ledger stock(StringRedisTemplate redis) {
        return new Ledger("stock", redis);
    }

    @Bean
    Ledger accounts(StringRedisTemplate redis) {
        return new Ledger("accounts", redis);
    }
}
