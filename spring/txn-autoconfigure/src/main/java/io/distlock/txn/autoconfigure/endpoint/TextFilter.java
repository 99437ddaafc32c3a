package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.diagnostics.Printable;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds transactions that contain a text, ignoring case. Immutable. */
final class TextFilter {

    /** That of a business key, so that a longer key is shortened in the same way. */
    private static final int LENGTH_MAX = 200;

    /** The console's labels of outcomes, which people search for. */
    private static final Map<String, String> LABELS = Map.of(
            "rolled-back", "Rolled back",
            "not-started", "Not started",
            "in-doubt", "Outcome unknown",
            "mixed", "Heuristic outcome",
            "committed", "Committed after doubt");

    private final String text;

    TextFilter(String text) {
        this.text = Printable.of(text.strip(), LENGTH_MAX).toLowerCase(Locale.ROOT);
    }

    boolean isEmpty() {
        return text.isEmpty();
    }

    /** A short key also occurs in IDs and messages, so entries with exactly that key are listed first. */
    boolean equalsKey(@Nullable String businessKey) {
        return text.equalsIgnoreCase(businessKey);
    }

    boolean matches(OutcomeView view) {
        return isIn(
                view.id(),
                view.name(),
                view.businessKey(),
                view.outcome(),
                LABELS.get(view.outcome()),
                view.cause(),
                view.service(),
                view.handler(),
                view.traceId());
    }

    boolean matches(TransactionView view) {
        return isIn(view.id(), view.name(), view.key(), view.state(), view.rollbackCause(), view.doubt())
                || view.branches().stream()
                        .anyMatch(branch -> isIn(
                                branch.participant(),
                                branch.lastError(),
                                branch.role() == null ? null : branch.role().handler()));
    }

    private boolean isIn(@Nullable String... values) {
        for (String value : values) {
            if (value != null && value.toLowerCase(Locale.ROOT).contains(text)) {
                return true;
            }
        }
        return false;
    }
}
