package io.distlock.annotations;

/** Runs the table of attempts on Spring Boot 3, which lacks annotations that {@code StackedAnnotationsIT} uses. */
class Boot3AttemptsIT extends AttemptTable {}
