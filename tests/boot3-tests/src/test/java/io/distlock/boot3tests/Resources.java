package io.distlock.boot3tests;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Stream;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;

/** Closes servers and applications in the reverse order of their start. Confined to one thread. */
final class Resources {

    static final String SECRET = "0123456789abcdef".repeat(4);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    <T extends AutoCloseable> T add(T resource) {
        open.push(resource);
        return resource;
    }

    ConfigurableApplicationContext run(Class<?> application, String... properties) {
        return add(SpringApplication.run(
                application,
                Stream.of(properties).map(property -> "--" + property).toArray(String[]::new)));
    }

    void closeAll() throws Exception {
        if (!open.isEmpty()) {
            try (AutoCloseable last = open.removeLast()) {
                closeAll();
            }
        }
    }
}
