package io.distlock.spring.health;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The status and details that a {@link HealthCheck} has found, initially {@code UNKNOWN}. Confined to one thread. */
public final class HealthReport {

    private final Map<String, Object> details = new LinkedHashMap<>();
    private String code = "UNKNOWN";
    private String description = "";

    public void up() {
        status("UP", "");
    }

    public void down() {
        status("DOWN", "");
    }

    public void status(String code, String description) {
        this.code = code;
        this.description = description;
    }

    public HealthReport withDetail(String name, Object value) {
        details.put(name, value);
        return this;
    }

    public String code() {
        return code;
    }

    public String description() {
        return description;
    }

    public Map<String, Object> details() {
        return Collections.unmodifiableMap(details);
    }
}
