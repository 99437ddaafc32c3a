package io.distlock.spring.web;

import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ResponseStatus;

/** What our exception handlers send. */
public final class ProblemAnswer {

    private static final String RETRY_AFTER_SECONDS = "5";

    private ProblemAnswer() {}

    /**
     * An answer with this status; 503 also says when to come back.
     *
     * @param failure as it left the controller. Spring finds a handler by the causes of an exception too, so it may be one of the
     *     application
     * @param detail for strangers, so it names no lock, transaction or server
     * @throws Exception the failure, if its class has a status by {@link ResponseStatus}: Spring then sends that one
     */
    public static ResponseEntity<ProblemDetail> of(Exception failure, HttpStatus status, String detail)
            throws Exception {
        if (AnnotatedElementUtils.hasAnnotation(failure.getClass(), ResponseStatus.class)) {
            throw failure;
        }
        ResponseEntity.HeadersBuilder<?> answer = ResponseEntity.of(ProblemDetail.forStatusAndDetail(status, detail));
        if (status == HttpStatus.SERVICE_UNAVAILABLE) {
            answer.header(HttpHeaders.RETRY_AFTER, RETRY_AFTER_SECONDS);
        }
        return answer.build();
    }
}
