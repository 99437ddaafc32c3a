package io.distlock.lock.faults;

import io.distlock.devservers.DatabaseServer;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/**
 * Runs a test whose processes cost much on Redis, in the profile {@code long} on every {@link Store}, and with {@code -Ddatabase} on the
 * database that this names.
 */
@Tag("database")
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(StoresOfBuild.Provider.class)
@interface StoresOfBuild {

    /**
     * Whether the test pauses a process, which leaves out H2. Only there does a write take a transaction, whose row lock a paused process
     * would keep.
     */
    boolean pauses() default false;

    /** For {@link StoresOfBuild}. */
    final class Provider implements ArgumentsProvider {

        private static final boolean ALL = Boolean.getBoolean("faults.all-stores");

        @Override
        public Stream<? extends Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context) {
            boolean pauses = context.getElement()
                    .map(test -> test.getAnnotation(StoresOfBuild.class).pauses())
                    .orElseThrow();
            return stores().filter(store -> !pauses || store != Store.H2).map(Arguments::of);
        }

        private static Stream<Store> stores() {
            if (!DatabaseServer.isDefault()) {
                return Stream.of(Store.JDBC);
            }
            return ALL ? Stream.of(Store.values()) : Stream.of(Store.REDIS);
        }
    }
}
