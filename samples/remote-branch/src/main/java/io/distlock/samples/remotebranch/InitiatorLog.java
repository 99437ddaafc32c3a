package io.distlock.samples.remotebranch;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;

/** The decision log of a service that initiates transactions, reached through the log requests of docs/reference/remote-branches.md. Thread-safe. */
final class InitiatorLog {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final String OUTCOME = "Distlock-Outcome";
    private static final String FIELDS =
            "n=(?<n>[\\w-]{22});l=(?<l>[0-9a-f]{16});o=(?<o>commit;b=(?<b>[\\w.:@+-]+)|[a-z-]{1,16})";

    private final String service;
    private final URI address;
    private final Signatures signatures;
    private final String idPrefix;
    private final HttpClient client = HttpClient.newHttpClient();
    private final SecureRandom random = new SecureRandom();

    InitiatorLog(String service, URI address, Signatures signatures) {
        this.service = service;
        this.address = address;
        this.signatures = signatures;
        this.idPrefix = idPrefixOf(service);
    }

    static String idPrefixOf(String service) {
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(service.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(digest, 0, 4);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** What the ids of this service's transactions start with. */
    String idPrefix() {
        return idPrefix;
    }

    /**
     * Returns the final state of a prepared delivery, or empty while its coordinator may still decide.
     *
     * @throws IOException if the outcome is unknown; the delivery must stay prepared
     */
    Optional<String> resolve(PointsTable.InDoubt doubt) throws IOException, InterruptedException {
        Matcher response = send("GET", doubt.transaction(), "");
        boolean undecided = response.group("o").equals("undecided");
        if (undecided && Instant.now().isBefore(doubt.deadline())) {
            return Optional.empty();
        }
        if (undecided || response.group("o").equals("orphaned")) {
            response = send("POST", doubt.transaction(), "/abort"); // may still return COMMIT
        }
        String committed = response.group("b");
        if (committed != null) {
            boolean listed = ("+" + committed).contains("+" + doubt.branch() + "@");
            return Optional.of(listed ? "committed" : "rolled-back");
        }
        return switch (response.group("o")) {
            case "abort", "retired" -> Optional.of("rolled-back");
            default -> throw new IOException("Unexpected outcome from " + service + ": " + response.group("o"));
        };
    }

    private Matcher send(String method, Transaction transaction, String action)
            throws IOException, InterruptedException {
        String path = "/txn/branches/log/" + transaction + action;
        String line = method + " " + path;
        String nonce = nonce();
        String command = "to=" + service + ";at=" + Instant.now().toEpochMilli() + ";n=" + nonce;
        HttpResponse<Void> response = client.send(
                HttpRequest.newBuilder(URI.create(address + path))
                        .method(method, BodyPublishers.noBody())
                        .header("Distlock-Command", signatures.write("Distlock-Command", command, line))
                        .timeout(TIMEOUT)
                        .build(),
                BodyHandlers.discarding());
        try {
            Matcher fields = signatures.read(OUTCOME, response.headers().allValues(OUTCOME), 6656, FIELDS, line);
            if (!fields.group("n").equals(nonce) || !fields.group("l").equals(transaction.log())) {
                throw new IOException(service + " responded to another request, or from another log");
            }
            return fields;
        } catch (RefusedException e) {
            throw new IOException(
                    service + " responded with status " + response.statusCode() + " and no valid signature", e);
        }
    }

    private String nonce() {
        byte[] bytes = new byte[16];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
