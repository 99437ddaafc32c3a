package io.distlock.sameness;

import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.hibernate.StaleStateException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.dao.OptimisticLockingFailureException;

/** What a request has shown, how it has ended, and the rows afterward. */
record Outcome(List<String> shown, @Nullable RuntimeException failure, List<String> rows) {

    static final String INSIDE_SNAPSHOT = "[distlock:lock.inside-snapshot]";

    private static final int LINES_MAX = 6;

    boolean matches(Outcome other) {
        return shown.equals(other.shown) && ending().equals(other.ending()) && rows.equals(other.rows);
    }

    String ending() {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains(INSIDE_SNAPSHOT)) {
                return INSIDE_SNAPSHOT;
            } else if (cause instanceof OptimisticLockException
                    || cause instanceof OptimisticLockingFailureException
                    || cause instanceof StaleStateException) {
                return "optimistic locking failure";
            }
        }
        return failure == null
                ? "success"
                : NestedExceptionUtils.getMostSpecificCause(failure).getClass().getName();
    }

    /** Describes the ending, and the first lines and rows that the other outcome lacks. */
    String without(Outcome other) {
        List<String> text = new ArrayList<>(List.of(ending()));
        if (failure != null) {
            Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
            text.add(Objects.toString(cause.getMessage(), "") + " at " + cause.getStackTrace()[0]);
        }
        text.addAll(missing("shows ", shown, other.shown));
        text.addAll(missing("stores ", rows, other.rows));
        return String.join("\n    ", text);
    }

    private static List<String> missing(String prefix, List<String> own, List<String> other) {
        List<String> missing = new ArrayList<>(own);
        other.forEach(missing::remove);
        return missing.stream().limit(LINES_MAX).map(prefix::concat).toList();
    }
}
