package io.distlock.txn.autoconfigure.http;

import io.distlock.txn.remote.RemoteHeaders;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.springframework.http.HttpHeaders;
import org.springframework.util.MultiValueMap;

/** The operations of {@link HttpHeaders} whose signatures differ between Spring Framework 6 and 7. */
public final class Headers {

    private Headers() {}

    public static boolean contains(HttpHeaders headers, String name) {
        return headers.getFirst(name) != null;
    }

    public static List<String> values(HttpHeaders headers, String name) {
        if (!contains(headers, name)) {
            return List.of();
        }
        return headers.headerSet().stream()
                .filter(header -> header.getKey().equalsIgnoreCase(name))
                .findFirst()
                .map(Map.Entry::getValue)
                .orElse(List.of());
    }

    /** Whether a response header is only for the calling coordinator. The application could relay it to its own clients. */
    public static boolean isInternal(String name) {
        return name.equalsIgnoreCase(RemoteHeaders.ANSWER) || name.equalsIgnoreCase(RemoteHeaders.WRITES);
    }

    /** Whether a request header is only for the called service. The application could copy it to a third party. */
    public static boolean isOfCall(String name) {
        return name.equalsIgnoreCase(RemoteHeaders.CONTEXT) || name.equalsIgnoreCase(RemoteHeaders.WRITES);
    }

    /**
     * Removes the {@linkplain #isInternal internal} headers from a response itself, so that it keeps its type and behavior. Returns false if
     * its client does not allow that.
     */
    public static boolean removeInternal(Supplier<HttpHeaders> ofResponse) {
        try {
            HttpHeaders writable = writable(ofResponse.get());
            remove(writable, RemoteHeaders.ANSWER);
            remove(writable, RemoteHeaders.WRITES);
        } catch (ReflectiveOperationException | RuntimeException immutable) {
            return false;
        }
        return !contains(ofResponse.get(), RemoteHeaders.ANSWER) && !contains(ofResponse.get(), RemoteHeaders.WRITES);
    }

    /** In both versions, this constructor removes Spring's read-only wrapper, and shares the client's map. */
    private static HttpHeaders writable(HttpHeaders headers) throws ReflectiveOperationException {
        return HttpHeaders.class
                .getConstructor(headers instanceof MultiValueMap ? MultiValueMap.class : HttpHeaders.class)
                .newInstance(headers);
    }

    /** Returns a copy without the {@linkplain #isInternal internal} headers. */
    public static HttpHeaders withoutInternal(HttpHeaders headers) {
        return without(headers, Headers::isInternal);
    }

    /** Returns a copy without the headers of these names. */
    public static HttpHeaders without(HttpHeaders headers, Predicate<String> names) {
        HttpHeaders copy = new HttpHeaders();
        headers.headerSet().stream()
                .filter(header -> !names.test(header.getKey()))
                .forEach(header -> copy.addAll(header.getKey(), header.getValue()));
        return copy;
    }

    public static void remove(HttpHeaders headers, String name) {
        if (contains(headers, name)) {
            headers.headerSet().removeIf(header -> header.getKey().equalsIgnoreCase(name));
        }
    }
}
