package io.distlock.txn.autoconfigure.http.client;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;

/** Registers the members that {@link RestClients} and {@link RestTemplateGuard} look up. */
final class ClientRuntimeHints implements RuntimeHintsRegistrar {

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        for (String type : List.of(RestClients.CLIENT, RestClients.REQUEST, RestTemplateGuard.ACCESSOR)) {
            hints.reflection().registerType(TypeReference.of(type), MemberCategory.ACCESS_DECLARED_FIELDS);
        }
        hints.reflection()
                .registerType(
                        TypeReference.of("org.springframework.web.client.RestTemplate"),
                        MemberCategory.INVOKE_PUBLIC_METHODS);
    }
}
