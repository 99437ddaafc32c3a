package io.distlock.txn.autoconfigure;

import io.distlock.spring.jdbc.SchemaMode;
import org.springframework.core.env.Environment;

/** When missing tables are created at the start of the application. */
public enum SchemaInitialization {
    /** In every database. */
    ALWAYS,
    /** In an embedded database, such as H2 in memory. */
    EMBEDDED,
    /** Never: a tool such as Flyway does it, with the scripts in {@code io/distlock/txn}. */
    NEVER;

    /**
     * What counts for some tables: their own property, where that is set, else {@code distlock.initialize-schema}.
     *
     * @param property name of their own
     * @param value of it, or its default
     */
    public static SchemaInitialization of(Environment environment, String property, SchemaInitialization value) {
        return SchemaMode.of(environment, property, value);
    }
}
