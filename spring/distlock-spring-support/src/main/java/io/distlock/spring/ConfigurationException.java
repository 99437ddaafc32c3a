package io.distlock.spring;

import java.io.Serial;

/** The application is not set up for what it asks for. Change the configuration as {@link #action()} says. */
public class ConfigurationException extends IllegalArgumentException {

    @Serial
    private static final long serialVersionUID = 1L;

    private final String action;

    public ConfigurationException(String message, String action) {
        super(message);
        this.action = action;
    }

    /** What to change. */
    public String action() {
        return action;
    }
}
