package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import feign.Feign;
import feign.RequestLine;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.feign.FeignCapabilities;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.core.codec.StringDecoder;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.BufferingClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.http.client.ClientHttpResponse;
import org.springframework.http.client.InterceptingClientHttpRequestFactory;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.ExchangeStrategies;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Mono;

/** Buffering the response of a call must not change what a client returns for a complete one. */
@Tag("slow")
@SuppressWarnings("removal") // BufferingClientHttpRequestFactory and the intercepting factory
class BufferedResponseTests {

    private static final String BOOK = "200 OK|Content-Type: text/plain|Content-Length: 4||book";

    @AutoClose
    private final StubServer replaced = StubServer.plain();

    @AutoClose
    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    private final String url = "http://127.0.0.1:" + server.getLocalPort();

    BufferedResponseTests() throws IOException {}

    @ParameterizedTest
    @ValueSource(strings = {"factory", "bufferContent"})
    void bufferedBodyCanBeReadTwice(String way) {
        Seen seen = call(BOOK, context -> {
            RestClient.Builder builder = rest(context)
                    .defaultStatusHandler(
                            response -> new String(response.getBody().readAllBytes(), ISO_8859_1).contains("error"));
            RestClient client = (way.equals("factory")
                            ? builder.requestFactory(
                                    new BufferingClientHttpRequestFactory(new JdkClientHttpRequestFactory()))
                            : builder.bufferContent((uri, method) -> true))
                    .build();
            return () -> client.post().uri(url).retrieve().body(String.class);
        });

        assertThat(seen.result()).isEqualTo("book");
    }

    @ParameterizedTest
    @CsvSource({
        "POST, 401 Unauthorized|WWW-Authenticate: Bearer|Content-Length: 2||{}, false, Unauthorized",
        "POST, 401 Unauthorized|WWW-Authenticate: Bearer|Content-Length: 0||, false, Unauthorized",
        "HEAD, 404 Not Found|Content-Length: 20||, false, NotFound",
        "HEAD, 404 Not Found||, false, NotFound",
        "POST, 409 Conflict|Transfer-Encoding: chunked||0||, false, Conflict",
        "POST, 503 Unavailable||, false, ServiceUnavailable",
        "POST, 409 Conflict|Content-Length: 0||, false, Conflict",
        "POST, 409 Conflict|Content-Length: 0||, true, Conflict"
    })
    void errorKeepsItsExceptionWithHttpUrlConnection(String method, String response, boolean wrap, String exception) {
        Seen seen = call(response, context -> {
            RestClient.Builder builder = rest(context).requestFactory(new SimpleClientHttpRequestFactory());
            RestClient client =
                    (wrap ? builder.requestInterceptor(wrapping(ClientHttpResponse::getBody)) : builder).build();
            RestClient.RequestBodySpec request =
                    client.method(HttpMethod.valueOf(method)).uri(url);
            return () -> (method.equals("POST") ? request.body("book") : request)
                    .retrieve()
                    .toBodilessEntity();
        });

        assertThat(seen.result().getClass().getSimpleName())
                .as("%s", seen.result())
                .isEqualTo(exception);
    }

    @ParameterizedTest
    @CsvSource({
        "HEAD, 200 OK|Content-Encoding: gzip|Content-Length: 20||",
        "POST, 204 No Content|Content-Encoding: gzip||",
        "GET, 304 Not Modified|Content-Encoding: gzip|Content-Length: 20||"
    })
    void responseWithoutABodyIsNotDecompressed(String method, String response) {
        Seen seen = call(response, context -> {
            RestClient client = rest(context)
                    .requestInterceptor(
                            wrapping(received -> received.getHeaders().containsHeader("Content-Encoding")
                                    ? new GZIPInputStream(received.getBody())
                                    : received.getBody()))
                    .build();
            return () -> client.method(HttpMethod.valueOf(method))
                    .uri(url)
                    .retrieve()
                    .toBodilessEntity();
        });

        assertThat(seen.failure()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "HEAD, 200 OK|Content-Encoding: gzip|Content-Length: 20||",
        "POST, 204 No Content|Content-Encoding: gzip||",
        "GET, 304 Not Modified|Content-Encoding: gzip|Content-Length: 20||"
    })
    void responseWithoutABodyPassesPlainClients(String method, String response) {
        assertThat(call(response, ORDER.withRollbackOnBranchFailure(false), context -> {
                            List<RestClient> clients = List.of(
                                    rest(context).build(),
                                    rest(context)
                                            .requestFactory(new JdkClientHttpRequestFactory())
                                            .build(),
                                    rest(context)
                                            .requestFactory(new SimpleClientHttpRequestFactory())
                                            .build());
                            WebClient web = web(context).build();
                            HttpMethod verb = HttpMethod.valueOf(method);
                            return () -> {
                                clients.forEach(client ->
                                        client.method(verb).uri(url).retrieve().toBodilessEntity());
                                return web.method(verb)
                                        .uri(url)
                                        .retrieve()
                                        .toBodilessEntity()
                                        .block();
                            };
                        })
                        .failure())
                .isNull();
    }

    @Test
    void factoryMayShortenTheBodyBelowABufferingFactory() {
        Seen seen = call(BOOK, context -> {
            RestClient client = rest(context)
                    .requestFactory(new BufferingClientHttpRequestFactory(new InterceptingClientHttpRequestFactory(
                            new JdkClientHttpRequestFactory(),
                            List.of(wrapping(received -> new ByteArrayInputStream(new byte[] {'b'}))))))
                    .build();
            return () -> client.post().uri(url).retrieve().toBodilessEntity();
        });

        assertThat(seen.failure()).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "401 Unauthorized|WWW-Authenticate: Bearer|Content-Length: 2||{}, Unauthorized",
        "409 Conflict|Content-Length: 0||, Conflict",
        "503 Unavailable||, ServiceUnavailable"
    })
    void feignErrorKeepsItsException(String response, String exception) {
        Seen seen = call(response, context -> feign(context, Feign.builder())::take);

        assertThat(seen.result().getClass().getSimpleName())
                .as("%s", seen.result())
                .isEqualTo(exception);
    }

    @Test
    void webClientWithoutDefaultCodecsReadsTheBody() {
        Seen seen = call(BOOK, context -> {
            WebClient client = web(context)
                    .exchangeStrategies(ExchangeStrategies.empty()
                            .codecs(codecs -> codecs.customCodecs().register(StringDecoder.textPlainOnly()))
                            .build())
                    .build();
            return () ->
                    client.post().uri(url).retrieve().bodyToMono(String.class).block();
        });

        assertThat(seen.result()).isEqualTo("book");
    }

    @Test
    void webClientIgnoresAnInvalidContentTypeOfAnIgnoredBody() {
        Seen seen = call("200 OK|Content-Type: json|Content-Length: 2||{}", context -> {
            WebClient client = web(context).build();
            return () -> client.post().uri(url).retrieve().toBodilessEntity().block();
        });

        assertThat(seen.failure()).isNull();
    }

    @Test
    void webClientFilterMayConsumeABodyThatTheCallerIgnores() {
        Seen seen = call(BOOK, context -> {
            WebClient client = web(context)
                    .filter((request, next) -> next.exchange(request)
                            .flatMap(response ->
                                    response.bodyToMono(String.class).thenReturn(response)))
                    .build();
            return () -> client.post()
                    .uri(url)
                    .exchangeToMono(response -> Mono.just(response.statusCode()))
                    .block();
        });

        assertThat(seen.failure()).isNull();
    }

    private record Seen(Object result) {
        String failure() {
            return result instanceof Exception e ? e + " / " + e.getCause() : null;
        }
    }

    interface Stock {
        @RequestLine("POST /")
        String take();
    }

    private interface BodyOf {
        InputStream of(ClientHttpResponse received) throws IOException;
    }

    private static RestClient.Builder rest(ApplicationContext context) {
        return context.getBean(RestClient.Builder.class);
    }

    private static WebClient.Builder web(ApplicationContext context) {
        return context.getBean(WebClient.Builder.class);
    }

    private Stock feign(ApplicationContext context, Feign.Builder builder) {
        return builder.addCapability(FeignCapabilities.of(context.getBean(BranchCaller.class)))
                .target(Stock.class, url);
    }

    private Seen call(String response, Function<ApplicationContext, Callable<?>> client) {
        return call(response, ORDER.withRollbackOnBranchFailure(true), client);
    }

    private Seen call(String response, TransactionOptions options, Function<ApplicationContext, Callable<?>> client) {
        Thread serving = new Thread(() -> serve(response));
        serving.setDaemon(true);
        serving.start();
        AtomicReference<Object> result = new AtomicReference<>();
        calling(replaced)
                .withPropertyValues("distlock.txn.http.targets.stock.url=" + url)
                .run(context -> {
                    Callable<?> call = client.apply(context);
                    var unused = inTransaction(context, options, () -> {
                        try {
                            result.set(call.call());
                        } catch (Exception e) {
                            result.set(e);
                        }
                    });
                });
        return new Seen(result.get());
    }

    /** Sends the response, in which a bar is a line break, to each request. */
    private void serve(String response) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
                int length = 0;
                boolean isCall = false;
                for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
                    String header = line.toLowerCase(Locale.ROOT);
                    isCall |= header.startsWith("distlock-transaction:");
                    length = header.startsWith("content-length:")
                            ? Integer.parseInt(header.substring(15).strip())
                            : length;
                }
                var unused = in.skip(length);
                String text = isCall ? response : "503 Not a call|Content-Length: 0||";
                socket.getOutputStream()
                        .write(("HTTP/1.1 " + text.replaceFirst("\\|", "|Connection: close|"))
                                .replace("|", "\r\n")
                                .getBytes(ISO_8859_1));
            } catch (IOException e) {
                // the client or the test has ended
            }
        }
    }

    private static ClientHttpRequestInterceptor wrapping(BodyOf body) {
        return (request, bytes, execution) -> {
            ClientHttpResponse received = execution.execute(request, bytes);
            return new ClientHttpResponse() {
                @Override
                public HttpStatusCode getStatusCode() throws IOException {
                    return received.getStatusCode();
                }

                @Override
                public String getStatusText() throws IOException {
                    return received.getStatusText();
                }

                @Override
                public HttpHeaders getHeaders() {
                    return received.getHeaders();
                }

                @Override
                public InputStream getBody() throws IOException {
                    return body.of(received);
                }

                @Override
                public void close() {
                    received.close();
                }
            };
        };
    }
}
