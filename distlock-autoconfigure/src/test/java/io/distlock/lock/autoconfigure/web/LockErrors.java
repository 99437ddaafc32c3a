package io.distlock.lock.autoconfigure.web;

import io.distlock.lock.InvalidLockKeyException;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.OptimisticConflictException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** The manual's recipe for applications with a catch-all exception handler. */
@RestControllerAdvice
@Order(Ordered.HIGHEST_PRECEDENCE)
class LockErrors {

    @ExceptionHandler(LockNotAcquiredException.class)
    ProblemDetail busy() {
        return ProblemDetail.forStatus(HttpStatus.LOCKED);
    }

    @ExceptionHandler({OptimisticConflictException.class, LockLostException.class})
    ProblemDetail conflict() {
        return ProblemDetail.forStatus(HttpStatus.CONFLICT);
    }

    @ExceptionHandler(LockStoreException.class)
    ProblemDetail unavailable() {
        return ProblemDetail.forStatus(HttpStatus.SERVICE_UNAVAILABLE);
    }

    @ExceptionHandler(InvalidLockKeyException.class)
    ProblemDetail invalidKey() {
        return ProblemDetail.forStatus(HttpStatus.BAD_REQUEST);
    }
}
