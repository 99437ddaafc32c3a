package io.distlock.boot3tests.shop;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.Fence;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.client.RestTemplate;

/** An initiator with every kind of client and participant. */
@SpringBootApplication
@EnableFeignClients
public class ShopApplication {

    @Bean
    @LoadBalanced
    RestTemplate balancedTemplate() {
        return new RestTemplate();
    }

    /** Found through Eureka. */
    @FeignClient("warehouse")
    public interface Warehouse {

        @PostMapping("/{library}")
        void add(@PathVariable String library, @RequestParam String id);
    }

    /** Runs actions in a transaction. */
    @Service
    public static class Checkout {

        @DistributedTransaction
        @Transactional
        public void run(Runnable action) {
            action.run();
        }

        @DistributedTransaction
        public void runWithoutDatabase(Runnable action) {
            action.run();
        }

        @DistributedTransaction
        public void failChecked() throws IOException {
            throw new IOException("checked");
        }
    }

    /** Has one row for a try, and another after its confirmation. */
    @Service
    @TccParticipant("seats")
    public static class Seats {

        private final JdbcTemplate jdbc;

        Seats(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try
        public void reserve(String id) {
            jdbc.update("INSERT INTO entry VALUES (?)", id + " reserved");
        }

        @Confirm
        public void confirm(String id) {
            jdbc.update("INSERT INTO entry VALUES (?)", id + " confirmed");
        }

        @Cancel
        public void cancel(String id) {
            jdbc.update("INSERT INTO entry VALUES (?)", id + " cancelled");
        }
    }

    /** A compensating step. */
    @Service
    @TccParticipant(name = "card", fence = Fence.INTENT)
    public static class Card {

        private final List<String> events = new CopyOnWriteArrayList<>();

        @Try(compensating = true)
        public void charge(String id) {
            events.add(id + " charged");
        }

        @Cancel
        public void refund(String id) {
            events.add(id + " refunded");
        }

        public List<String> events() {
            return events;
        }
    }
}
