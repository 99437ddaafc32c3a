package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.Printable;

/** Makes text that may come from users, such as the message of an exception, fit for one line: escaped, and cut where it is long. */
public final class OutsideText {

    private static final int LENGTH_MAX = 500;

    private OutsideText() {}

    public static String of(Object text) {
        return Printable.of(String.valueOf(text), LENGTH_MAX);
    }
}
