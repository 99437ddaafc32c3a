package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.txn.BranchId;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.endpoint.ForcedResolutions.Result;
import io.distlock.txn.spi.Decision;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.lang.Nullable;

/**
 * Shows the transactions that this process can see, and resolves one by force. Reading is allowed by default; resolving needs {@code
 * management.endpoint.transactions.access=unrestricted}.
 */
@Endpoint(id = "transactions", defaultAccess = Access.READ_ONLY)
@SuppressWarnings("deprecation") // Spring Boot 3.5 recognizes optional parameters only by Spring's own @Nullable
class TransactionsEndpoint {

    private static final int STATUS_CONFLICT = 409;
    private static final int REASON_LENGTH_MAX = 500;
    private static final int LIMIT_DEFAULT = 100;
    private static final int LIMIT_MAX = 1000;

    private final TransactionQueries queries;
    private final ForcedResolutions resolutions;
    private final LostLogResolution lostLogs;
    private final ForcedResolutionAudit audit;

    TransactionsEndpoint(
            TransactionQueries queries,
            ForcedResolutions resolutions,
            LostLogResolution lostLogs,
            ForcedResolutionAudit audit) {
        this.queries = queries;
        this.resolutions = resolutions;
        this.lostLogs = lostLogs;
        this.audit = audit;
    }

    /**
     * Lists unfinished transactions and recent outcomes.
     *
     * @param limit applies to each of the two lists
     * @param filter a text that the entries must contain, ignoring case
     */
    @ReadOperation
    TransactionList transactions(@Nullable Integer limit, @Nullable String filter) {
        if (limit != null && (limit < 1 || limit > LIMIT_MAX)) {
            throw invalid("limit must be 1 to " + LIMIT_MAX);
        }
        return queries.list(limit == null ? LIMIT_DEFAULT : limit, new TextFilter(filter == null ? "" : filter));
    }

    /** Shows an unfinished transaction. The status is 404 if it is unknown, and 503 if an unavailable component may know it. */
    @ReadOperation
    WebEndpointResponse<TransactionResponse> transaction(SecurityContext security, @Selector String id) {
        Map<String, String> errors = new LinkedHashMap<>();
        return queries.find(parse(id), security, errors)
                .map(view -> new WebEndpointResponse<>(new TransactionResponse(view, errors)))
                .orElseGet(() -> new WebEndpointResponse<>(
                        errors.isEmpty()
                                ? WebEndpointResponse.STATUS_NOT_FOUND
                                : WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE));
    }

    /**
     * Resolves one.
     *
     * @param outcome {@code ABORT} decides what is undecided; {@code COMMIT} only drives a recorded COMMIT, or settles its branches
     *     that ended on their own
     * @param reason for the audit
     */
    @WriteOperation
    WebEndpointResponse<ForcedResolution> resolve(
            SecurityContext security, @Selector String id, String outcome, String reason) {
        return force(security, parse(id), null, outcome, reason, false);
    }

    /**
     * Marks one branch as settled: the operator takes over the work of its confirm or cancel, which is no longer called.
     *
     * @param outcome must match the decision; {@code ABORT} also decides an undecided transaction
     * @param reason for the audit
     * @param logLost true to commit or roll back the branch instead, without a decision, because its log is permanently lost
     */
    @WriteOperation
    WebEndpointResponse<ForcedResolution> settle(
            SecurityContext security,
            @Selector String id,
            @Selector String branch,
            String participant,
            String outcome,
            String reason,
            @Nullable Boolean logLost) {
        BranchId parsed;
        try {
            parsed = new BranchId(parse(id), branch, participant);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
        return force(security, parsed.transaction(), parsed, outcome, reason, Boolean.TRUE.equals(logLost));
    }

    private WebEndpointResponse<ForcedResolution> force(
            SecurityContext security,
            TransactionId id,
            @Nullable BranchId branch,
            String outcome,
            String reason,
            boolean logLost) {
        String ordered = outcome.toUpperCase(Locale.ROOT);
        if (!ordered.equals("ABORT") && !ordered.equals("COMMIT")) {
            throw invalid("outcome must be ABORT or COMMIT");
        }
        if (reason.isBlank() || reason.length() > REASON_LENGTH_MAX) {
            throw invalid("reason must have 1 to %d characters".formatted(REASON_LENGTH_MAX));
        }
        String user = security.getPrincipal() == null
                ? "anonymous"
                : security.getPrincipal().getName();
        Result result;
        try {
            Optional<Result> discarded = Optional.ofNullable(branch)
                    .flatMap(messages -> resolutions.discardMessages(
                            queries.defaultEngine(), messages, Decision.valueOf(ordered), user, reason));
            Optional<DecidingLog> log = discarded.isPresent() ? Optional.empty() : queries.logOf(id);
            if (discarded.isPresent()) {
                result = discarded.get();
            } else if (branch != null && logLost) {
                result = lostLogs.complete(queries.defaultEngine(), log, branch, Decision.valueOf(ordered));
            } else if (log.isEmpty()) {
                return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
            } else if (branch != null) {
                result = resolutions.settle(log.get(), branch, Decision.valueOf(ordered), user, reason);
            } else if (ordered.equals("ABORT")) {
                result = resolutions.abort(log.get(), id, user);
            } else {
                result = resolutions.commit(log.get(), id);
            }
        } catch (DecisionLogException e) {
            result = new Result(ForcedResolutions.UNKNOWN, e.getMessage(), false);
        }
        ForcedResolution resolution = new ForcedResolution(
                id.toString(),
                branch == null ? null : branch.branch(),
                branch == null ? null : branch.participant(),
                ordered,
                reason,
                result.result(),
                result.note());
        audit.record(user, resolution);
        return new WebEndpointResponse<>(resolution, status(result));
    }

    private static int status(Result result) {
        if (result.result().equals(ForcedResolutions.UNKNOWN)) {
            return WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE;
        }
        return result.isDone() ? WebEndpointResponse.STATUS_OK : STATUS_CONFLICT;
    }

    private static TransactionId parse(String id) {
        try {
            return TransactionId.parse(id);
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static InvalidEndpointRequestException invalid(String problem) {
        return new InvalidEndpointRequestException(problem, problem);
    }
}
