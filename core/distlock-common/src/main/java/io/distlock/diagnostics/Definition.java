package io.distlock.diagnostics;

import java.util.Arrays;

/**
 * The entry of a problem in its catalog.
 *
 * @param id the feature, a dot and a name
 * @param text what is wrong, with {@code %s} for each argument
 * @param remedy what to change, with the same placeholders; empty if only the manual has one
 * @param rejectedText replaces the text in a rejection, with the same placeholders
 */
public record Definition(String id, DefaultAction defaultAction, String text, String remedy, String rejectedText) {

    private static final String PLACEHOLDER = "%s";

    public Definition {
        if (!id.matches("[a-z]+\\.[a-z0-9-]+")) {
            throw new IllegalArgumentException("Not the ID of a problem: " + id);
        }
    }

    public Definition(String id, DefaultAction defaultAction, String text, String remedy) {
        this(id, defaultAction, text, remedy, text);
    }

    public String feature() {
        return id.substring(0, id.indexOf('.'));
    }

    String loggerName() {
        return "io.distlock.problems." + id;
    }

    Definition asRejected() {
        return new Definition(id, defaultAction, rejectedText, remedy);
    }

    String describe(Object[] arguments) {
        assert arguments.length == placeholdersIn(text + remedy) : id + " has another number of placeholders";
        return (remedy.isEmpty() ? text : text + " " + remedy).formatted(arguments);
    }

    String describeRemedy(Object[] arguments) {
        return remedy.formatted(Arrays.copyOfRange(arguments, placeholdersIn(text), arguments.length));
    }

    private static int placeholdersIn(String template) {
        return template.split(PLACEHOLDER, -1).length - 1;
    }
}
