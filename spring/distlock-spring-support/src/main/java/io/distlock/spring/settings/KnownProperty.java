package io.distlock.spring.settings;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The name of a property that is bound.
 *
 * @param name in canonical form, with {@code *} for a map key and a final {@code **} for a map key that may contain dots
 * @param acceptsList whether an index may follow the name
 */
record KnownProperty(String name, boolean acceptsList) {

    boolean matches(List<String> elements) {
        String pattern =
                NearestName.uniform(name).replace(".", "/").replace("**", ".+").replace("*", "[^/]+");
        return NearestName.uniform(String.join("/", elements)).matches(pattern + (acceptsList ? "(/\\d+)?" : ""));
    }

    /** An underscore in an environment variable stands for a dot or a dash. */
    boolean matchesVariable(String variable) {
        return withoutSeparators(variable)
                .matches(withoutSeparators(name).replaceAll("\\*+", ".+") + (acceptsList ? "\\d*" : ""));
    }

    /** Whether the other name is a likely misspelling of this one, or belongs to the same map. */
    boolean resembles(String other) {
        String own = withoutSeparators(name);
        int key = own.indexOf('*');
        return key < 0
                ? NearestName.of(withoutSeparators(other), List.of(own)).isPresent()
                : withoutSeparators(other).startsWith(own.substring(0, key));
    }

    /**
     * Whether the other name is this one without one of its sections. The prefix of its module does not count, because a
     * name without that prefix can belong to a module whose metadata is absent.
     */
    boolean addsSectionTo(String other) {
        List<String> own = List.of(NearestName.uniform(name).split("\\.", -1));
        return IntStream.range(KnownProperties.prefixLengthOf(name), own.size() - 1)
                .mapToObj(omitted -> String.join(".", own.subList(0, omitted)) + "."
                        + String.join(".", own.subList(omitted + 1, own.size())))
                .anyMatch(NearestName.uniform(other)::equals);
    }

    /** This name with the map keys of another one. */
    String withKeysOf(List<String> elements) {
        String[] own = name.split("\\.", -1);
        for (int i = 0; i < own.length; i++) {
            if (own[i].startsWith("*")) {
                own[i] = i < elements.size() ? elements.get(i) : "<name>";
            }
        }
        return String.join(".", own);
    }

    static String withoutSeparators(String name) {
        return NearestName.uniform(name).replace(".", "");
    }
}
