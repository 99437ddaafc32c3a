package io.distlock.txn.autoconfigure.http;

import io.distlock.devservers.WorkerEvent;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.TransactionCoordinator;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/**
 * A service in its own JVM that calls, and is called by, the services at {@code test.peers}. It also runs on released builds, so it uses only
 * their API. Its arguments are properties.
 *
 * <p>{@code begin <id>} starts a transaction that writes the id in all services, and reports {@code called}. {@code commit <id>} and {@code
 * rollback <id>} end it, and report {@code ended}. Each called service reports its callback as {@code completed}.
 */
public final class ServiceWorker {

    private ServiceWorker() {}

    public static void main(String[] properties) throws IOException {
        ApplicationContext context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.SERVLET)
                .properties(properties)
                .run();
        WorkerEvent.tell(
                System.out,
                "ready",
                "id",
                "service",
                "port",
                context.getEnvironment().getRequiredProperty("local.server.port"),
                "released",
                isReleased());
        Map<String, CompletableFuture<Boolean>> commits = new HashMap<>();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ", 2);
            CompletableFuture<Boolean> commit = commits.computeIfAbsent(words[1], id -> new CompletableFuture<>());
            if (words[0].equals("begin")) {
                new Thread(() -> run(context.getBean(Entries.class), words[1], commit)).start();
            } else {
                commit.complete(words[0].equals("commit"));
            }
        }
        System.exit(0);
    }

    private static boolean isReleased() {
        return TransactionCoordinator.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath()
                .contains("/distlock/released/");
    }

    private static void run(Entries entries, String id, CompletableFuture<Boolean> commit) {
        try {
            entries.writeInAllServices(id, commit);
            WorkerEvent.tell(System.out, "ended", "id", id, "result", "committed");
        } catch (RuntimeException e) {
            WorkerEvent.tell(System.out, "ended", "id", id, "result", e.getMessage());
        }
    }

    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
                "org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration"
            })
    @Import(Entries.class)
    static class Application {}

    @RestController
    static class Entries {

        private final JdbcTemplate jdbc;
        private final List<RestClient> peers;

        Entries(JdbcTemplate jdbc, RestClient.Builder client, @Value("${test.peers}") List<String> peers) {
            this.jdbc = jdbc;
            this.peers = peers.stream().map(url -> client.baseUrl(url).build()).toList();
        }

        /** Releases without {@code writesTo} ignore it. The current build requires their votes. */
        @DistributedTransaction(timeout = "5m", writesTo = "${test.peer-names}")
        public void writeInAllServices(String id, CompletableFuture<Boolean> commit) {
            jdbc.update("INSERT INTO entry VALUES (?)", id);
            peers.forEach(
                    peer -> peer.post().uri("/entries/{id}", id).retrieve().toBodilessEntity());
            WorkerEvent.tell(System.out, "called", "id", id);
            if (!commit.join()) {
                throw new IllegalStateException("rolled-back");
            }
        }

        @PostMapping("/entries/{id}")
        @Transactional
        public void write(@PathVariable String id) {
            jdbc.update("INSERT INTO entry VALUES (?)", id);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    WorkerEvent.tell(System.out, "completed", "id", id, "status", status);
                }
            });
        }
    }
}
