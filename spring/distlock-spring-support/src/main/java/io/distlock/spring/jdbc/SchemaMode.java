package io.distlock.spring.jdbc;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Resolves the properties that determine when missing tables are created. */
public final class SchemaMode {

    private static final String PROPERTY = "distlock.initialize-schema";

    private SchemaMode() {}

    /** The value of {@code distlock.initialize-schema}, or the default. */
    public static <E extends Enum<E>> E of(Environment environment, E defaultMode) {
        return read(environment, PROPERTY, defaultMode);
    }

    /** The value of a table's own property, then that of {@code distlock.initialize-schema}, then the default. */
    public static <E extends Enum<E>> E of(Environment environment, String property, E defaultMode) {
        return read(environment, property, of(environment, defaultMode));
    }

    private static <E extends Enum<E>> E read(Environment environment, String property, E defaultMode) {
        return Binder.get(environment)
                .bind(property, defaultMode.getDeclaringClass())
                .orElseGet(() -> defaultMode);
    }
}
