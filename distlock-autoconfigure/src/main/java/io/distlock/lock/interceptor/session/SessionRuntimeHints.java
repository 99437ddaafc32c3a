package io.distlock.lock.interceptor.session;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.util.ClassUtils;

/** Keeps the proxies of {@link SelectInterceptor} in a native image. Hibernate uses it also where locks are disabled. */
final class SessionRuntimeHints implements RuntimeHintsRegistrar {

    private static final List<String> PROXIED = List.of(
            "org.hibernate.sql.exec.spi.JdbcSelectExecutor", "org.hibernate.query.spi.ScrollableResultsImplementor");

    private static final List<String> INVOKED = List.of(
            "org.hibernate.ScrollableResults",
            "org.hibernate.sql.exec.spi.JdbcSelect",
            "org.hibernate.sql.exec.spi.JdbcOperationQuerySelect");

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        for (List<String> types : List.of(PROXIED, INVOKED)) {
            for (String type : types) {
                hints.reflection().registerTypeIfPresent(classLoader, type, MemberCategory.INVOKE_PUBLIC_METHODS);
            }
        }
        PROXIED.stream().filter(type -> ClassUtils.isPresent(type, classLoader)).forEach(type -> hints.proxies()
                .registerJdkProxy(TypeReference.of(type)));
    }
}
