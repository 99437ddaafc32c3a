package io.distlock.txn.autoconfigure.http.client;

import io.distlock.spring.LibraryInternals;
import java.lang.reflect.Field;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestFactory;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.web.client.RestClient;

/**
 * Adds a {@link BranchInterceptor} to {@link RestClient} builders, and a {@link StreamingRequestFactory} to each client at its first
 * request. Spring has no API for the latter. If its private fields change, calls still join, but all request bodies are buffered.
 */
public final class RestClients {

    static final String CLIENT = "org.springframework.web.client.DefaultRestClient";
    static final String REQUEST = CLIENT + "$DefaultRequestBodyUriSpec";

    private static final @Nullable Fields FIELDS = Fields.find();

    private RestClients() {}

    /** Warns if this version of Spring lacks the private fields of either client. */
    static void checkInternals() {
        LibraryInternals.of("Spring Framework")
                .expect(FIELDS != null, "the fields of " + CLIENT)
                .expect(RestTemplateGuard.canStream(), RestTemplateGuard.ACCESSOR + "." + StreamingRequestFactory.FIELD)
                .checkOrWarn(
                        LogFactory.getLog(RestClients.class), "RestClient and RestTemplate buffer all request bodies.");
    }

    /** Puts the interceptor first in the chain, where the URI still has the service name, unless the chain has one like it. */
    public static RestClient.Builder attach(RestClient.Builder builder, BranchInterceptor interceptor) {
        return builder.requestInterceptors(interceptor::addTo).defaultRequest(request -> {
            if (FIELDS != null && FIELDS.client().getDeclaringClass().isInstance(request)) {
                prepare(FIELDS, (RestClient) read(FIELDS.client(), request), interceptor);
            }
        });
    }

    @SuppressWarnings("unchecked")
    private static void prepare(Fields fields, RestClient client, BranchInterceptor interceptor) {
        if (ReflectionUtils.getField(fields.intercepting(), client) != null) {
            return;
        }
        List<ClientHttpRequestInterceptor> chain = new ArrayList<>();
        client.mutate().requestInterceptors(chain::addAll);
        if (chain.size() > 1 && chain.stream().anyMatch(BranchInterceptor.class::isInstance)) {
            return; // the application's interceptors need the body anyway
        }
        // The client shares its list with the builder. This copy omits what was added to the builder later, as a client
        // without
        // interceptors does, and restores an interceptor that the application removed.
        interceptor.addTo(chain);
        Field predicate = fields.buffering();
        var buffering =
                predicate == null ? null : (BiPredicate<URI, HttpMethod>) ReflectionUtils.getField(predicate, client);
        ReflectionUtils.setField(
                fields.intercepting(),
                client,
                new StreamingRequestFactory(
                        (ClientHttpRequestFactory) read(fields.factory(), client),
                        chain,
                        buffering != null ? buffering : (uri, method) -> false));
    }

    private static Object read(Field field, Object owner) {
        return Objects.requireNonNull(ReflectionUtils.getField(field, owner), field.getName());
    }

    /** @param client refers from a request to its client, which declares the other fields */
    private record Fields(Field client, Field factory, @Nullable Field buffering, Field intercepting) {

        static @Nullable Fields find() {
            try {
                Class<?> type = ClassUtils.forName(CLIENT, RestClient.class.getClassLoader());
                Fields fields = new Fields(
                        ClassUtils.forName(REQUEST, type.getClassLoader()).getDeclaredField("this$0"),
                        type.getDeclaredField("clientRequestFactory"),
                        ReflectionUtils.findField(type, "bufferingPredicate"), // since Spring Framework 7
                        type.getDeclaredField(StreamingRequestFactory.FIELD));
                return Stream.<@Nullable Field>of(fields.client, fields.factory, fields.buffering, fields.intercepting)
                                .allMatch(field -> field == null || field.trySetAccessible())
                        ? fields
                        : null;
            } catch (ReflectiveOperationException e) {
                return null;
            }
        }
    }
}
