package io.distlock.txn.autoconfigure.http;

import java.util.UUID;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/** Fails, and tells so in the body of a response with status 200. */
@RestController
class HandledFailures {

    private final Ledger ledger;

    HandledFailures(Ledger ledger) {
        this.ledger = ledger;
    }

    @PostMapping("/handled/{entry}")
    String book(@PathVariable String entry) {
        ledger.book(UUID.randomUUID().toString(), entry);
        throw new SorryException();
    }

    @PostMapping("/handled")
    String nothing() {
        throw new SorryException();
    }

    @RestControllerAdvice(assignableTypes = HandledFailures.class)
    static class Advice {

        @ExceptionHandler
        String tell(SorryException failure) {
            return "code 4711";
        }
    }

    private static final class SorryException extends RuntimeException {

        private static final long serialVersionUID = 1L;
    }
}
