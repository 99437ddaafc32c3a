package io.distlock.microservices;

import io.distlock.txn.DistributedTransaction;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Records an ID, and passes it to the services in the property {@code callees}. The last one passes "unlisted" to an unlisted service. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@Import(ForwardingService.Calls.class)
public class ForwardingService {

    @Bean
    @LoadBalanced
    RestClient.Builder restClientBuilder() {
        return RestClient.builder();
    }

    public static List<String> ids(Cluster cluster, String service) {
        return cluster.jdbc(service)
                .sql("SELECT id FROM calls")
                .query((row, number) -> row.getString(1))
                .list();
    }

    @RestController
    public static class Calls {

        private final JdbcClient jdbc;
        private final RestClient client;
        private final List<String> callees;

        Calls(JdbcClient jdbc, RestClient.Builder builder, @Value("${callees:}") List<String> callees) {
            this.jdbc = jdbc;
            this.client = builder.build();
            this.callees = callees;
            jdbc.sql("CREATE TABLE IF NOT EXISTS calls (id VARCHAR(80))").update();
        }

        @DistributedTransaction(timeout = "100s")
        @Transactional
        public void place(String id) {
            record(id);
        }

        @PostMapping("/calls/{id}")
        @Transactional
        public void record(@PathVariable String id) {
            jdbc.sql("INSERT INTO calls VALUES (?)").param(id).update();
            for (String service : id.equals("unlisted") && callees.isEmpty() ? List.of("tokens") : callees) {
                client.post()
                        .uri("http://" + service + "/calls/" + id)
                        .retrieve()
                        .toBodilessEntity();
            }
        }
    }
}
