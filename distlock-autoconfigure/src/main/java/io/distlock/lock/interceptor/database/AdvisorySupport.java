package io.distlock.lock.interceptor.database;

import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.LockProblem;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.springframework.util.ConcurrentReferenceHashMap;

/** Remembers which databases offer advisory locks. One that does not is tried again each minute. Thread-safe. */
final class AdvisorySupport {

    private static final Duration RETRY = Duration.ofMinutes(1);

    /** PostgreSQL's undefined_function and insufficient_privilege, and the standard's class for an unsupported feature. */
    private static final String MISSING_STATES = "42883|42501|0A...";

    /** MySQL's ER_NOT_SUPPORTED_YET, ER_SP_DOES_NOT_EXIST and ER_PROCACCESS_DENIED_ERROR. */
    private static final Set<Integer> MISSING_ERRORS = Set.of(1235, 1305, 1370);

    /** MySQL's ER_UNKNOWN_ERROR. */
    private static final int UNKNOWN_ERROR = 1105;

    private final Problems problems;
    private final LongSupplier nanoTime;

    /** By URL and data source. Absent before the first use. */
    private final Map<String, State> databases = new ConcurrentReferenceHashMap<>();

    AdvisorySupport(Problems problems, LongSupplier nanoTime) {
        this.problems = problems;
        this.nanoTime = nanoTime;
    }

    boolean hasWorked(String database) {
        return databases.get(database) instanceof Works;
    }

    /** Whether the database has rejected advisory locks within the last minute. */
    boolean isMissing(String database) {
        return databases.get(database) instanceof Missing missing
                && nanoTime.getAsLong() - missing.sinceNanos() < RETRY.toNanos();
    }

    /** Records a success, and returns whether it is the first since the start or since a rejection. */
    boolean worked(String database) {
        return !hasWorked(database) && !isMissing(database) && !(databases.put(database, new Works()) instanceof Works);
    }

    /**
     * Whether an error shows that the database does not offer advisory locks. Proxies reject a function with a general error, but report an
     * outage in the same way, so such an error counts only where the function has not worked.
     */
    boolean meansMissing(String database, SQLException error) {
        String state = String.valueOf(error.getSQLState());
        return error instanceof SQLFeatureNotSupportedException
                || state.matches(MISSING_STATES)
                || MISSING_ERRORS.contains(error.getErrorCode())
                || (!hasWorked(database) && (state.startsWith("42") || error.getErrorCode() == UNKNOWN_ERROR));
    }

    void missing(String database, String cause) {
        databases.put(database, new Missing(nanoTime.getAsLong()));
        warn(cause);
    }

    /** Reports that advisory locks do not protect a transaction, and turns nothing off. */
    void warn(String cause) {
        problems.warn(LockProblem.NO_ADVISORY_LOCKS, new Detail(cause));
    }

    private sealed interface State {}

    private record Works() implements State {}

    private record Missing(long sinceNanos) implements State {}
}
