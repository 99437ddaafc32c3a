package io.distlock.txn.engine;

/** Formats the fields of the log lines about outcomes. */
public final class LogFields {

    private LogFields() {}

    /** A value cannot end its own field. */
    public static String field(String name, String value) {
        return value.isEmpty()
                ? ""
                : " %s=\"%s\"".formatted(name, value.replace("\\", "\\\\").replace("\"", "\\\""));
    }
}
