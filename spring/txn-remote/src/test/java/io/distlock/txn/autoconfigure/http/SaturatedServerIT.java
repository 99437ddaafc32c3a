package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.Certificates;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.remote.RemoteHeaders;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.AbstractProtocol;
import org.apache.tomcat.util.threads.ThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

/** Commands, log queries and later calls are served while all threads of the application are blocked. */
class SaturatedServerIT {

    private static final int THREADS = 2;
    private static final int REQUESTS = 6;
    private static final String ROLLBACK = "/txn/branches/00000000000000a1-00000000000000b2-1f/2/rollback";

    private final List<CompletableFuture<HttpResponse<String>>> blocked = new ArrayList<>();
    private ConfigurableApplicationContext context;
    private Row row;
    private HttpClient client;
    private String base;

    @AfterEach
    void stop() {
        row.released.countDown();
        context.close();
    }

    @Test
    void tomcatServesCommandsAndKeepsItsLimitForOtherRequests() throws Exception {
        start(WebApplicationType.SERVLET, "server.servlet.context-path=/shop");
        base = "http://127.0.0.1:" + port() + "/shop";
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        saturateTomcat();

        assertCommandsAreServed();
        assertThat(pipelineAfterCommand("/shop")).containsOnlyOnce("HTTP/1.1 ").contains(RemoteHeaders.OUTCOME);

        assertThat(((AbstractProtocol<?>) connector().getProtocolHandler()).getMaxThreads())
                .isEqualTo(THREADS);
        assertOtherRequestsWaitedForTomcatsThreads();
    }

    @Test
    void tomcatAdmitsLaterCallsUpToTheirOwnLimit() throws Exception {
        Transaction transaction = beginOnSaturatedTomcat();
        List<CompletableFuture<HttpResponse<String>>> calls = new ArrayList<>();

        for (int i = 0; i <= THREADS; i++) {
            calls.add(call(contextOf(transaction, "" + (2 + i))));
        }

        await().atMost(TestTimeout.LIMIT)
                .until(() -> row.threads.size() == 2 * THREADS && queued() == REQUESTS - THREADS + 1);
        assertCommandsAreServed();
        row.released.countDown();
        for (CompletableFuture<HttpResponse<String>> call : calls) {
            HttpResponse<String> response = call.get(TestTimeout.SECONDS, TimeUnit.SECONDS);
            assertThat(response.body()).isEqualTo(body(REQUESTS));
            assertThat(response.headers().firstValue(RemoteHeaders.ANSWER)).isPresent();
        }
        transaction.rollback();
    }

    @Test
    void tomcatQueuesFirstCallsAndInvalidOnes() {
        Transaction transaction = beginOnSaturatedTomcat();
        List<String> contexts = List.of(
                contextOf(transaction, "1"),
                contextOf(transaction, "1").replace(";br=1;", ";br=2;"),
                Signer.context(transaction.id().toString(), "2", "bank", now(), "3600000"),
                Signer.context(transaction.id().toString(), "2", "shop", 1, "3600000"));

        contexts.forEach(header -> blocked.add(call(header)));

        await().atMost(TestTimeout.LIMIT).until(() -> queued() == REQUESTS - THREADS + contexts.size());
        assertThat(row.threads).hasSize(THREADS);
        transaction.rollback();
    }

    /** The blocked requests negotiate HTTP/2 and commands HTTP/1.1, all on new connections. */
    @Test
    void tomcatServesCommandsOverTls(@TempDir Path directory) throws Exception {
        Path keys = Certificates.keyStore(directory, "shop");
        start(
                WebApplicationType.SERVLET,
                "server.http2.enabled=true",
                "server.ssl.bundle=shop",
                "spring.ssl.bundle.jks.shop.keystore.location=" + keys.toUri(),
                "spring.ssl.bundle.jks.shop.keystore.password=" + Certificates.PASSWORD,
                "spring.ssl.bundle.jks.shop.truststore.location="
                        + Certificates.trustStore(directory, keys, "shop").toUri(),
                "spring.ssl.bundle.jks.shop.truststore.password=" + Certificates.PASSWORD);
        base = "https://127.0.0.1:" + port();
        HttpClient.Builder tls = HttpClient.newBuilder()
                .sslContext(context.getBean(SslBundles.class).getBundle("shop").createSslContext());
        client = tls.version(HttpClient.Version.HTTP_1_1).build();
        saturateTomcat();
        CompletableFuture<HttpResponse<String>> http2 = tls.version(HttpClient.Version.HTTP_2)
                .build()
                .sendAsync(update("last").build(), BodyHandlers.ofString());
        await().atMost(TestTimeout.LIMIT).until(() -> queued() == REQUESTS - THREADS + 1);

        assertCommandsAreServed();

        assertOtherRequestsWaitedForTomcatsThreads();
        assertThat(http2.get(TestTimeout.SECONDS, TimeUnit.SECONDS))
                .returns(HttpClient.Version.HTTP_2, HttpResponse::version)
                .returns("last", HttpResponse::body);
    }

    @Test
    void webFluxServesLaterCallsAndCommandsWhileFirstCallsOccupyAllWorkers() throws Exception {
        start(WebApplicationType.REACTIVE, "test.bare=false", "distlock.txn.http.server.threads=" + THREADS);
        base = "http://127.0.0.1:" + port();
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        Transaction transaction = begin();
        for (int i = 0; i < REQUESTS; i++) {
            blocked.add(call(contextOf(transaction, "1")));
        }
        await().atMost(TestTimeout.LIMIT).until(() -> row.threads.size() == THREADS);

        for (int i = 0; i < REQUESTS; i++) {
            blocked.add(call(contextOf(transaction, "" + (2 + i))));
        }
        await().atMost(TestTimeout.LIMIT).until(() -> row.threads.size() == 2 * THREADS);
        assertCommandsAreServed();

        assertThat(row.threads).hasSize(2 * THREADS);
        transaction.rollback();
    }

    private Transaction beginOnSaturatedTomcat() {
        start(WebApplicationType.SERVLET);
        base = "http://127.0.0.1:" + port();
        client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        saturateTomcat();
        return begin();
    }

    private Transaction begin() {
        return context.getBean(TransactionCoordinator.class)
                .begin(TransactionOptions.of("order").withTimeout(TestTimeout.NEVER));
    }

    private static String contextOf(Transaction transaction, String branch) {
        return Signer.context(transaction.id().toString(), branch, "shop", now(), "3600000");
    }

    private CompletableFuture<HttpResponse<String>> call(String header) {
        return client.sendAsync(
                update(body(REQUESTS)).header(RemoteHeaders.CONTEXT, header).build(), BodyHandlers.ofString());
    }

    private void start(WebApplicationType type, String... properties) {
        context = new SpringApplicationBuilder(Application.class)
                .web(type)
                .properties(
                        "test.bare=true",
                        "spring.application.name=shop",
                        "spring.main.banner-mode=off",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "server.tomcat.threads.max=" + THREADS,
                        "server.tomcat.threads.min-spare=1",
                        "distlock.txn.log.type=memory",
                        "distlock.txn.log.memory.allowed=true",
                        "distlock.txn.shutdown-timeout=10ms",
                        "distlock.txn.http.enabled=true",
                        "distlock.txn.http.validity=2m",
                        "distlock.txn.http.secret=" + Pod.SECRET)
                .properties(properties)
                .run();
        row = context.getBean(Row.class);
    }

    private void saturateTomcat() {
        for (int i = 0; i < REQUESTS; i++) {
            blocked.add(client.sendAsync(update(body(i)).build(), BodyHandlers.ofString()));
            int sent = blocked.size();
            await().atMost(TestTimeout.LIMIT)
                    .pollInterval(5, TimeUnit.MILLISECONDS)
                    .until(() ->
                            row.threads.size() == Math.min(sent, THREADS) && queued() == Math.max(0, sent - THREADS));
        }
    }

    private void assertCommandsAreServed() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertThat(command("POST", ROLLBACK).headers().firstValue(RemoteHeaders.OUTCOME))
                    .hasValueSatisfying(outcome -> assertThat(outcome).contains(";o=rolled-back;"));
            assertThat(command("GET", "/txn/branches/log").body()).contains("This service has no log of its own");
        }
    }

    private void assertOtherRequestsWaitedForTomcatsThreads() throws Exception {
        assertThat(row.threads).hasSize(THREADS);
        row.released.countDown();
        for (int i = 0; i < REQUESTS; i++) {
            assertThat(blocked.get(i).get(TestTimeout.SECONDS, TimeUnit.SECONDS).body())
                    .isEqualTo(body(i));
        }
        assertThat(row.threads).allMatch(name -> name.contains("-exec-"));
    }

    /** Sends a command and another request at once on one connection, and returns all that the server responds. */
    private String pipelineAfterCommand(String contextPath) throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            socket.setSoTimeout((int) TestTimeout.LIMIT.toMillis());
            String requests = "POST " + contextPath + ROLLBACK + " HTTP/1.1\r\nHost: shop\r\n"
                    + RemoteHeaders.COMMAND + ": " + Signer.command("shop", now(), "POST " + ROLLBACK) + "\r\n\r\n"
                    + "POST " + contextPath + "/row HTTP/1.1\r\nHost: shop\r\nContent-Length: 1\r\n\r\nx";
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    private HttpResponse<String> command(String method, String path) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(base + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .header(RemoteHeaders.COMMAND, Signer.command("shop", now(), method + " " + path))
                        .timeout(TestTimeout.LIMIT)
                        .build(),
                BodyHandlers.ofString());
    }

    private HttpRequest.Builder update(String body) {
        return HttpRequest.newBuilder(URI.create(base + "/row")).POST(HttpRequest.BodyPublishers.ofString(body));
    }

    /** The later bodies exceed Tomcat's buffers. */
    private static String body(int request) {
        return ("request " + request).repeat(1 + request * 1000);
    }

    private int queued() {
        return ((ThreadPoolExecutor) connector().getProtocolHandler().getExecutor())
                .getQueue()
                .size();
    }

    private Connector connector() {
        return ((TomcatWebServer) ((WebServerApplicationContext) context).getWebServer())
                .getTomcat()
                .getConnector();
    }

    private int port() {
        return context.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    private static long now() {
        return Instant.now().toEpochMilli();
    }

    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @Import(Row.class)
    static class Application {}

    /** Blocks its callers like a row that a prepared branch has locked. */
    @RestController
    static class Row {

        final CountDownLatch released = new CountDownLatch(1);
        final List<String> threads = new CopyOnWriteArrayList<>();

        @PostMapping("/row")
        String update(@RequestBody String body) throws InterruptedException {
            threads.add(Thread.currentThread().getName());
            released.await();
            return body;
        }
    }
}
