package io.distlock.diagnostics;

import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Recognizes the types of optional libraries without loading them. Stateless. */
public final class Supertypes {

    private Supertypes() {}

    /** Whether the type, a superclass or an interface has a matching name. */
    public static boolean include(@Nullable Class<?> type, Predicate<String> name) {
        return type != null
                && (name.test(type.getName())
                        || include(type.getSuperclass(), name)
                        || Stream.of(type.getInterfaces()).anyMatch(each -> include(each, name)));
    }
}
