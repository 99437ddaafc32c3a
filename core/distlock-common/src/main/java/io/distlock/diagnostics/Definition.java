package io.distlock.diagnostics;

import java.util.Arrays;
import java.util.Locale;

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

    public Definition(String id, DefaultAction defaultAction, String text, String remedy) {
        this(id, defaultAction, text, remedy, text);
    }

    /** Derives the ID from a constant, as {@code lock.identity-key} from {@code IDENTITY_KEY}. Renaming the constant therefore breaks users' lists. */
    public static String id(String feature, String constant) {
        return feature + "." + constant.toLowerCase(Locale.ROOT).replace('_', '-');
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
