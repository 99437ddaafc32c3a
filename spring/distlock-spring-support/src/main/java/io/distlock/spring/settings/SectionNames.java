package io.distlock.spring.settings;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/** Names that users give to sections, such as those of services below {@code distlock.txn.http.targets}. */
public final class SectionNames {

    private SectionNames() {}

    /**
     * Without the copies that Spring Boot makes where a variable changes a section of a file: {@code ..._NODES_NODE1_PASSWORD} sets the
     * password of {@code node-1}, and adds a {@code node1} that is the same in all.
     */
    public static <V> Map<String, V> withoutCopies(Map<String, V> sections) {
        if (sections.size() < 2) {
            return sections;
        }
        Map<String, V> all = new HashMap<>(sections);
        sections.forEach((name, section) -> {
            boolean isCopy = sections.entrySet().stream()
                    .anyMatch(other -> isSame(name, other.getKey())
                            && asTyped().compare(other.getKey(), name) < 0
                            && other.getValue().equals(section));
            if (isCopy) {
                all.remove(name);
            }
        });
        return all;
    }

    /** The name from a file first: capitals and underscores cannot come from a variable, and dashes seldom do. */
    private static Comparator<String> asTyped() {
        return Comparator.comparing((String name) -> !name.matches(".*[A-Z_].*"))
                .thenComparing(Comparator.comparingInt(String::length).reversed())
                .thenComparing(Comparator.naturalOrder());
    }

    private static boolean isSame(String name, String other) {
        return KnownProperty.withoutSeparators(name).equals(KnownProperty.withoutSeparators(other));
    }
}
