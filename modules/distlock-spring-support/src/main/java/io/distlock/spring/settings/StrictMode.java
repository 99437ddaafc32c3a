package io.distlock.spring.settings;

import io.distlock.spring.ConfigurationException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.Log;
import org.springframework.core.env.Environment;

/**
 * Reports a setup in which an annotation may not deliver its guarantee: one warning by default, an error with {@code distlock.strict}.
 * Thread-safe.
 */
public final class StrictMode {

    public static final String PROPERTY = "distlock.strict";

    /** Bounds the memory for warnings whose text varies. */
    private static final int REMEMBERED_MAX = 10_000;

    private final boolean enabled;
    private final String reason;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    public StrictMode(boolean enabled) {
        this(enabled, "%s is true".formatted(PROPERTY));
    }

    private StrictMode(boolean enabled, String reason) {
        this.enabled = enabled;
        this.reason = reason;
    }

    /** Strict because another property is set, unless {@code distlock.strict} decides otherwise. */
    public static StrictMode impliedBy(String property, Environment environment) {
        return BooleanProperty.read(environment, PROPERTY)
                .map(StrictMode::new)
                .orElseGet(() -> new StrictMode(
                        true, "%s is set; %s=false logs a warning instead".formatted(property, PROPERTY)));
    }

    public static StrictMode of(Environment environment) {
        return new StrictMode(BooleanProperty.read(environment, PROPERTY).orElse(false));
    }

    public boolean isEnabled() {
        return enabled;
    }

    /**
     * Logs each distinct problem once, or throws every time in strict mode.
     *
     * @param problem a sentence that names the method, bean or property, and the cause
     * @param remedy a sentence that says what to change
     * @throws ConfigurationException in strict mode
     */
    public void report(Log logger, String problem, String remedy) {
        if (enabled) {
            throw new ConfigurationException("%s %s (Rejected because %s.)".formatted(problem, remedy, reason), remedy);
        }
        if (reported.size() >= REMEMBERED_MAX) {
            reported.clear();
        }
        if (reported.add(problem)) {
            logger.warn(problem + " " + remedy);
        }
    }
}
