package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.web.ProblemAnswer;
import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.RequestInProgressException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;

/** Responds with the statuses of the IETF draft "The Idempotency-Key HTTP Header Field". The application's own handlers come first. */
@ControllerAdvice
@Order(Ordered.LOWEST_PRECEDENCE)
final class IdempotencyExceptionHandler {

    /** Spring Framework 6 and 7 have different constants for it. */
    private static final int UNPROCESSABLE_CONTENT = 422;

    /** Short, because the next attempt waits for the first call again. */
    private static final String RETRY_AFTER_SECONDS = "1";

    @ExceptionHandler(InvalidIdempotencyKeyException.class)
    ResponseEntity<ProblemDetail> invalid(Exception failure) throws Exception {
        return ProblemAnswer.of(
                failure, HttpStatus.BAD_REQUEST, "The request needs an idempotency key of at most 255 characters.");
    }

    @ExceptionHandler(RequestInProgressException.class)
    ResponseEntity<ProblemDetail> inProgress(Exception failure) throws Exception {
        ResponseEntity<ProblemDetail> answer = ProblemAnswer.of(
                failure,
                HttpStatus.CONFLICT,
                "A request with this idempotency key is still being processed. Retry with the same key.");
        return ResponseEntity.status(answer.getStatusCode())
                .header(HttpHeaders.RETRY_AFTER, RETRY_AFTER_SECONDS)
                .body(answer.getBody());
    }

    @ExceptionHandler(IdempotencyKeyReusedException.class)
    ResponseEntity<ProblemDetail> reused(Exception failure) throws Exception {
        return ProblemAnswer.of(
                failure,
                HttpStatus.valueOf(UNPROCESSABLE_CONTENT),
                "This idempotency key has already been used for another request.");
    }
}
