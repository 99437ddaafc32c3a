package io.distlock.txn.tcc;

import io.distlock.diagnostics.Supertypes;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.stream.BaseStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/**
 * A try with what belongs to it. Immutable.
 *
 * @param participant name of its branches
 * @param confirm null for a compensating step
 */
record TccMethods(String participant, BoundMethod attempt, @Nullable BoundMethod confirm, BoundMethod cancel) {

    private static final String REACTIVE = "org.reactivestreams.Publisher";

    TccMethods {
        Class<?> result = attempt.method().getReturnType();
        if (isUnfinished(result)) {
            throw new IllegalArgumentException("%s returns a %s: its work would continue after it has voted"
                    .formatted(attempt.describe(), result.getSimpleName()));
        }
        if (confirm != null) {
            requireVoid(confirm);
        }
        requireVoid(cancel);
        if (confirm != null
                && Stream.of(confirm, cancel)
                                .flatMap(ending -> ending.optionalAfter(attempt.recorded()).stream())
                                .distinct()
                                .count()
                        > 1) {
            throw new IllegalArgumentException("%s and %s must take the result of their try as the same type"
                    .formatted(confirm.describe(), cancel.describe()));
        }
    }

    boolean isCompensating() {
        return confirm == null;
    }

    /** The type in which the try's result is recorded; empty if neither the confirm nor the cancel takes it. */
    Optional<JavaType> recordedResult() {
        return endings()
                .flatMap(ending -> ending.optionalAfter(attempt.recorded()).stream())
                .findFirst();
    }

    boolean takesResult(BoundMethod ending) {
        return ending.optionalAfter(attempt.recorded()).isPresent();
    }

    /** Whether the confirm or the cancel gets nothing but the arguments. */
    boolean reliesOnArguments() {
        return !endings().allMatch(this::takesResult);
    }

    private Stream<BoundMethod> endings() {
        return Stream.concat(Stream.ofNullable(confirm), Stream.of(cancel));
    }

    private static void requireVoid(BoundMethod method) {
        if (method.method().getReturnType() != void.class) {
            throw new IllegalArgumentException(method.describe()
                    + " must return void: it cannot reject the decision, and must throw an exception to be retried");
        }
    }

    private static boolean isUnfinished(Class<?> type) {
        return Future.class.isAssignableFrom(type)
                || CompletionStage.class.isAssignableFrom(type)
                || Flow.Publisher.class.isAssignableFrom(type)
                || BaseStream.class.isAssignableFrom(type)
                || Supertypes.include(type, REACTIVE::equals);
    }
}
