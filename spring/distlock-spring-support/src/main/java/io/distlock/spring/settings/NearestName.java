package io.distlock.spring.settings;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;

/** Finds what somebody may have meant who typed a name that does not exist. Capitals, dashes and underscores do not count. */
public final class NearestName {

    private static final int TYPOS_MAX = 2;

    private NearestName() {}

    /** The known name with the fewest typos in it, or one that was begun and not ended; empty if none is near. */
    public static Optional<String> of(String typed, Collection<String> known) {
        return closest(typed, known).filter(name -> distance(uniform(typed), uniform(name)) <= TYPOS_MAX);
    }

    /** The closest known name, at any distance. */
    static Optional<String> closest(String typed, Collection<String> known) {
        String wanted = uniform(typed);
        return known.stream()
                .min(Comparator.<String>comparingInt(name -> distance(wanted, uniform(name)))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** As Spring Boot compares names of properties. */
    public static String uniform(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    private static int distance(String typed, String known) {
        return typed.length() > TYPOS_MAX && known.startsWith(typed) ? 1 : typos(typed, known);
    }

    /** Levenshtein's distance. */
    private static int typos(String from, String to) {
        int[] previous = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int[] current = new int[to.length() + 1];
            current[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = previous[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replaced, Math.min(previous[j], current[j - 1]) + 1);
            }
            previous = current;
        }
        return previous[to.length()];
    }
}
