package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.autoconfigure.http.CallListener.End;
import io.distlock.txn.conflict.DatabaseWrites;
import io.distlock.txn.conflict.Failure;
import io.distlock.txn.engine.AdoptingTransaction;
import io.distlock.txn.engine.RequiredWrites;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.remote.OutgoingCall;
import io.distlock.txn.remote.RemoteCallException;
import io.distlock.txn.transport.OutgoingBranch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/** A call to another service that is a branch of a transaction. Ends once; what comes later is ignored. Thread-safe. */
public final class BranchCall implements OutgoingBranch {

    private static final Log logger = LogFactory.getLog(BranchCall.class);
    private static final int OK = 200;
    private static final int REDIRECTION = 300;
    private static final int NOT_MODIFIED = 304;
    private static final int ERROR = 400;
    private static final int UNAUTHORIZED = 401;
    private static final int NOT_FOUND = 404;
    private static final int SERVER_ERROR = 500;

    private final HttpTarget target;
    private final Transaction transaction;
    private final OutgoingCall call;
    private final String context;
    private final Request request;
    private final CallGuard.Permit permit;
    private final ProtocolSupport support;
    private final Consumer<End> onEnd;
    private final boolean isDiscardable;
    private final AtomicBoolean ended = new AtomicBoolean();

    /**
     * @param description names the request in messages
     * @param isOptional whether the transaction may commit without its work
     * @param isSafe whether its method promises to change nothing
     */
    record Request(
            String description, OutgoingCall call, Optional<String> writes, boolean isOptional, boolean isSafe) {}

    BranchCall(
            HttpTarget target,
            Transaction transaction,
            Request request,
            CallGuard.Permit permit,
            ProtocolSupport support,
            Consumer<End> onEnd) {
        this.target = target;
        this.transaction = transaction;
        this.request = request;
        this.call = request.call();
        this.context = call.header();
        this.permit = permit;
        this.support = support;
        this.onEnd = onEnd;
        this.isDiscardable = request.isOptional() && call.makeOptional();
        TransactionDetails.of(transaction).callStarted(call.branch(), request.description());
    }

    /** To be sent as {@link io.distlock.txn.remote.RemoteHeaders#CONTEXT}. */
    @Override
    public String context() {
        return context;
    }

    /** To be sent as {@link io.distlock.txn.remote.RemoteHeaders#WRITES}. */
    @Override
    public Optional<String> writes() {
        return request.writes();
    }

    /** The service that is called. */
    public HttpTarget target() {
        return target;
    }

    /** The transaction that the call is a branch of. */
    public Transaction transaction() {
        return transaction;
    }

    /** How long the response may take: until the transaction's deadline, or the target's read timeout if that is set and shorter. */
    @Override
    public Duration timeout() {
        Duration left = transaction.remaining();
        Duration limit = target.readTimeout();
        Duration bounded = limit != null && limit.compareTo(left) < 0 ? limit : left;
        return bounded.toMillis() < 1 ? Duration.ofMillis(1) : bounded;
    }

    /** Whether the transaction's deadline has passed. */
    public boolean isTransactionExpired() {
        return transaction.remaining().compareTo(Duration.ZERO) <= 0;
    }

    @Override
    public void responded(boolean successful, String status, List<String> votes, List<String> writes) {
        responded(successful ? OK : SERVER_ERROR, status, votes, writes, false);
    }

    /**
     * There is a response.
     *
     * @param answers all values of {@link io.distlock.txn.remote.RemoteHeaders#ANSWER}
     * @param writes all values of {@link io.distlock.txn.remote.RemoteHeaders#WRITES}
     */
    public void responded(int status, List<String> answers, List<String> writes) {
        responded(status, Integer.toString(status), answers, writes, true);
    }

    private void responded(int status, String statusText, List<String> answers, List<String> writes, boolean isHttp) {
        if (!ended.compareAndSet(false, true)) {
            return;
        }
        if (status >= SERVER_ERROR && answers.isEmpty()) { // a service that votes is available, whatever it votes
            permit.failed(new IOException("Service '%s' returned %s".formatted(target.name(), statusText)));
        } else {
            permit.answered();
        }
        if (answers.isEmpty()) {
            failWithoutVote(status, statusText);
            return;
        }
        support.voted();
        if (status >= ERROR) { // a service need not describe its failure
            TransactionDetails.of(transaction)
                    .callFailed(new Failure(target.name(), request.description(), "It returned " + statusText));
        }
        if (isRedirect(status)) {
            fail(answers, redirect(status));
        } else if (status >= ERROR && isDiscardable) {
            // its vote would doom the transaction, whose owner has said that it may live without
            fail(answers, "returned %s (%s)".formatted(statusText, call.cause(writes)));
        } else {
            call.answered(answers, writes, () -> "%s returned %s".formatted(describeRequest(), statusText));
            if (!request.isOptional() && !request.isSafe()) {
                requireWork(status, isHttp);
            }
            onEnd.accept(End.ANSWERED);
        }
    }

    /** RPC frameworks do not distinguish reads from writes, so only the statements of a call show that it was meant to write. */
    private void requireWork(int status, boolean isHttp) {
        RequiredWrites required = RequiredWrites.of(transaction).orElseThrow();
        if (isHttp && status >= ERROR && status != NOT_FOUND) {
            required.callFailed(
                    CallProblem.CAUGHT_FAILURE,
                    "service '%s' returned %d for %s".formatted(target.name(), status, describeRequest()));
        } else if (!call.undone().isEmpty()
                && (isHttp || call.hasReportedWrites() || call.undone().contains(DatabaseWrites.UNDONE_STATEMENT))) {
            required.callFailed(CallProblem.UNDONE_WORK, call.undone().get(0));
        }
    }

    /** There is none, and nobody waits for one any more. */
    @Override
    public void failed(Throwable cause) {
        if (ended.compareAndSet(false, true)) {
            permit.failed(cause);
            support.didNotVote(false);
            RemoteCallException failure = new RemoteCallException("Service '%s' did not respond for branch %s (%s): %s"
                    .formatted(target.name(), call.branch(), describeRequest(), cause));
            failure.initCause(cause);
            call.failed(failure);
            onEnd.accept(End.FAILED);
        }
    }

    /** Also logs each call, because an operator has to undo its changes and the application may discard the exception. */
    private void failWithoutVote(int status, String statusText) {
        boolean succeeded = status < REDIRECTION;
        support.didNotVote(succeeded);
        String what = (isRedirect(status) ? redirect(status) + ", and " : "")
                + "returned %s without a vote. %s".formatted(statusText, explainMissingVote(status));
        if (!ProtocolProbe.UNAVAILABLE.contains(status)) {
            logger.warn(message(what));
        }
        if (succeeded && transaction instanceof AdoptingTransaction adopting) {
            adopting.writes().rejected(message(what)); // the initiator decides whether to retry
        }
        fail(List.of(), what);
    }

    private static String explainMissingVote(int status) {
        if (status < REDIRECTION) {
            return "The changes of this call remain after a rollback, and a retry repeats them: the instance does not run distlock,"
                    + " unless a proxy removed the vote. Deploy it with the starter and distlock.txn.services";
        }
        String cause = status == UNAUTHORIZED
                ? "Check that both services have the same distlock.txn.secret and synchronized clocks, and that the name is its spring.application.name"
                : "It is unavailable or rejected the transaction";
        return cause + " (its log has the reason). If it does not run distlock, any changes of this call remain";
    }

    private static boolean isRedirect(int status) {
        return status >= REDIRECTION && status < ERROR && status != NOT_MODIFIED;
    }

    private static String redirect(int status) {
        return "redirects to another address (%d), which is never followed within a transaction".formatted(status);
    }

    private String message(String what) {
        return "Service '%s' %s; branch %s (%s)".formatted(target.name(), what, call.branch(), describeRequest());
    }

    private String describeRequest() {
        return OutsideText.of(request.description());
    }

    private void fail(List<String> answers, String what) {
        RemoteCallException failure = new RemoteCallException(message(what));
        if (answers.isEmpty()) {
            call.failed(failure);
        } else {
            call.discarded(failure);
        }
        onEnd.accept(End.FAILED);
    }
}
