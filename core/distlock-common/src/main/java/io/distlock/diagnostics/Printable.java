package io.distlock.diagnostics;

/**
 * Makes text from outside fit for one line of a message or a log: what could begin another line, or change how a line looks, is escaped, and
 * long text is cut. Stateless.
 */
public final class Printable {

    private static final int LENGTH_MAX = 80;
    private static final int FAILURE_LENGTH_MAX = 500;

    private Printable() {}

    /** At most 80 characters of the text. */
    public static String of(String text) {
        return of(text, LENGTH_MAX);
    }

    /** Escapes the first {@code lengthMax} characters of the text, and keeps its first three problem IDs. */
    public static String of(String text, int lengthMax) {
        StringBuilder printable = new StringBuilder();
        text.codePoints().limit(lengthMax).forEach(c -> {
            if (isUnprintable(c)) {
                printable.append("\\u%04x".formatted(c));
            } else {
                printable.appendCodePoint(c);
            }
        });
        if (text.codePointCount(0, text.length()) > lengthMax) {
            printable.append("...");
            Problem.tagsIn(text).stream()
                    .filter(id -> printable.indexOf(id) < 0)
                    .forEach(id -> printable.append(" ").append(id));
        }
        return printable.toString();
    }

    /** What a failure says, what the first of its causes says, and where that was thrown, unless that is inside the JDK. */
    public static String of(Throwable failure) {
        Throwable first = CauseChain.rootOf(failure);
        String text = of(failure.toString(), FAILURE_LENGTH_MAX);
        if (first != failure) {
            text += ", caused by " + of(first.toString(), FAILURE_LENGTH_MAX);
        }
        StackTraceElement[] stack = first.getStackTrace();
        return stack.length == 0 || isInJdk(stack[0]) ? text : text + ", at " + stack[0];
    }

    private static boolean isInJdk(StackTraceElement frame) {
        String module = frame.getModuleName();
        return module != null && (module.startsWith("java.") || module.startsWith("jdk."));
    }

    private static boolean isUnprintable(int c) {
        int type = Character.getType(c);
        return Character.isISOControl(c)
                || type == Character.FORMAT
                || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR
                || type == Character.SURROGATE;
    }
}
