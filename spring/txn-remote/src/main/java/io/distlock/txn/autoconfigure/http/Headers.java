package io.distlock.txn.autoconfigure.http;

import java.util.List;
import java.util.Map;
import org.springframework.http.HttpHeaders;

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

    public static void remove(HttpHeaders headers, String name) {
        if (contains(headers, name)) {
            headers.headerSet().removeIf(header -> header.getKey().equalsIgnoreCase(name));
        }
    }
}
