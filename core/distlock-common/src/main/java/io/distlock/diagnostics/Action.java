package io.distlock.diagnostics;

import java.util.Locale;

/** What happens when a problem occurs, from the mildest to the strictest. */
public enum Action {
    IGNORE,
    WARN,
    REJECT;

    /** Its name in properties and in the tag of the counter. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
