package io.distlock.txn.autoconfigure.web;

import io.distlock.spring.web.ProblemAnswer;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.HeuristicOutcomeException;
import io.distlock.txn.TransactionInDoubtException;
import io.distlock.txn.TransactionRolledBackException;
import io.distlock.txn.remote.RemoteCallException;
import io.distlock.txn.tcc.LocalTransactionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/**
 * Tells callers of a web application what became of their request after an exception of a distributed transaction. Methods with {@link
 * io.distlock.txn.DistributedTransaction} throw Spring's exceptions, which have ours as causes; Spring finds a handler by these too. The
 * messages of exceptions name transactions, services and databases, so none of them is sent. Comes after every handler of the
 * application, also one for all exceptions.
 */
@ControllerAdvice
@Order(Ordered.LOWEST_PRECEDENCE)
final class TransactionExceptionHandler {

    private static final Logger log = LoggerFactory.getLogger(TransactionExceptionHandler.class);

    @ExceptionHandler(TransactionRolledBackException.class)
    ResponseEntity<ProblemDetail> rolledBack(Exception failure) throws Exception {
        return ProblemAnswer.of(
                failure,
                HttpStatus.CONFLICT,
                "The transaction was rolled back and nothing was changed. The request can be retried.");
    }

    @ExceptionHandler({DecisionLogException.class, RemoteCallException.class, LocalTransactionException.class})
    ResponseEntity<ProblemDetail> unavailable(Exception failure) throws Exception {
        return ProblemAnswer.of(
                failure, HttpStatus.SERVICE_UNAVAILABLE, "The service is temporarily unavailable. Try again later.");
    }

    /** No 503, which would invite to repeat what may have been done. */
    @ExceptionHandler({
        TransactionInDoubtException.class,
        io.distlock.txn.autoconfigure.manager.TransactionInDoubtException.class
    })
    ResponseEntity<ProblemDetail> inDoubt(Exception failure) throws Exception {
        return error(
                failure,
                "The outcome of the transaction is not yet known, and it may still commit. Check the result before retrying.");
    }

    @ExceptionHandler(HeuristicOutcomeException.class)
    ResponseEntity<ProblemDetail> mixed(Exception failure) throws Exception {
        return error(
                failure,
                "The transaction may have partially committed. Do not retry until its outcome has been investigated.");
    }

    private static ResponseEntity<ProblemDetail> error(Exception failure, String detail) throws Exception {
        ResponseEntity<ProblemDetail> answer = ProblemAnswer.of(failure, HttpStatus.INTERNAL_SERVER_ERROR, detail);
        log.error(
                "A request failed, and its transaction may have partially committed",
                failure); // the server logs only what nobody handles
        return answer;
    }
}
