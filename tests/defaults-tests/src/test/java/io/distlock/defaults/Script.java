package io.distlock.defaults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.json.JsonMapper;

/** The requests that the tests send. */
final class Script {

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Deployment deployment;
    private final String authorization;

    Script(Deployment deployment) throws IOException {
        this(deployment, "None");
    }

    /** Waits until the services have started. The order service passes the header {@code Authorization} on to the stock service. */
    Script(Deployment deployment, String authorization) throws IOException {
        this.deployment = deployment;
        this.authorization = authorization;
        deployment.awaitStart();
    }

    /**
     * Orders through one client: without a transaction, with a failure in each service, and successfully. Checks that both databases keep only the
     * first and the last order.
     */
    Observations orderThrough(String client) {
        Observations observations = send(client);

        assertRows("order", client, client + "-plain", client + "-committed");
        assertRows("stock", client, client + "-plain", client + "-committed");
        return observations;
    }

    /** Sends the four orders of {@link #orderThrough}, and leaves the rows to the caller. */
    Observations send(String client) {
        Map<String, String> plain = facts(order(client, "plain"));
        assertThat(order(client, "declined").statusCode()).isEqualTo(402);
        assertThat(order(client, "sold-out").statusCode()).isEqualTo(500);
        return new Observations(plain, facts(order(client, "committed")));
    }

    /** Waits until no branch is prepared, and checks the rows of one client. */
    void assertRows(String service, String client, String... expected) {
        await().atMost(TestTimeout.LIMIT).until(() -> deployment.preparedTransactions() == 0);
        assertThat(deployment.rows(service))
                .as("rows of %s", service)
                .filteredOn(row -> row.contains(client + "-"))
                .containsExactlyInAnyOrder(expected);
    }

    /** Checks that the endpoints and the console respond, and that they show the script's rollback. */
    void assertEndpoints(String listener) {
        String actuator = deployment.url(listener) + "/actuator";

        assertThat(body(get(actuator + "/health"))).contains("\"UP\"");
        assertThat(body(get(actuator + "/locks"))).contains("\"locks\"");
        assertThat(body(get(actuator + "/transactions"))).contains("DeclinedException");
        assertThat(body(get(actuator + "/metrics"))).contains("distlock.acquire");
        assertThat(body(get(actuator + "/distlock"))).contains("<html", "console.js");
        HttpResponse<String> module = get(actuator + "/distlock/console.js");
        assertThat(body(module)).contains("import ");
        assertThat(module.headers().firstValue("Content-Type").orElseThrow()).contains("javascript");
    }

    /** Checks that a method of the order service holds its lock in the store until its {@code Mono} completes. */
    void assertReactiveLock(String store) {
        String shelves = deployment.url("order") + "/shelves";
        String locks = deployment.url("order") + "/actuator/locks?scope=cluster";

        CompletableFuture<HttpResponse<String>> count = sendAsync("POST", shelves + "/top/count");
        await().atMost(TestTimeout.LIMIT).untilAsserted(() -> assertThat(body(get(locks)))
                .contains("\"store\":\"" + store + "\"", "\"key\":\"top\""));
        assertThat(post(shelves + "/top/refill").statusCode()).isEqualTo(423);
        assertThat(body(post(shelves + "/bottom/refill"))).isEqualTo("refilled");

        assertThat(post(shelves + "/finish").statusCode()).isEqualTo(200);
        assertThat(body(count.join())).isEqualTo("counted");
        assertThat(body(post(shelves + "/top/refill"))).isEqualTo("refilled");
    }

    /** Returns the protocol that a service chooses if the client offers HTTP/2. */
    HttpClient.Version protocolOf(String service) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(deployment.url(service) + "/"))
                .version(HttpClient.Version.HTTP_2)
                .timeout(TestTimeout.LIMIT)
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                .join()
                .version();
    }

    HttpResponse<String> get(String url) {
        return sendAsync("GET", url).join();
    }

    private HttpResponse<String> post(String url) {
        return sendAsync("POST", url).join();
    }

    HttpResponse<String> order(String client, String outcome) {
        return post("%s/orders/%sCalls/%s-%s".formatted(deployment.url("order"), client, client, outcome));
    }

    private CompletableFuture<HttpResponse<String>> sendAsync(String method, String url) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("Authorization", authorization)
                .timeout(TestTimeout.LIMIT)
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    private static Map<String, String> facts(HttpResponse<String> response) {
        Map<String, String> facts =
                JsonMapper.shared().readValue(body(response), Receipt.class).facts();
        assertThat(facts.remove("padding")).hasSize(4096);
        return facts;
    }

    private static String body(HttpResponse<String> response) {
        assertThat(response.statusCode())
                .as("%s: %s", response, response.body())
                .isEqualTo(200);
        return response.body();
    }

    /** What the services reported about their setup, without and in a transaction. */
    record Observations(Map<String, String> plain, Map<String, String> transaction) {}

    record Receipt(Map<String, String> facts) {}
}
