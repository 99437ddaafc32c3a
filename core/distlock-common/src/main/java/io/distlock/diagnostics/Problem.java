package io.distlock.diagnostics;

import java.io.Serializable;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** A fault or risk in an application's code or settings. The enums of {@link io.distlock.diagnostics.catalog} implement it. */
public interface Problem extends Serializable {

    Definition definition();

    default String id() {
        return definition().id();
    }

    /** Whether each occurrence is logged, at a limited rate, because each one can need attention. */
    default boolean isLoggedEachTime() {
        return false;
    }

    /** Whether the application has asked for the check, so that {@code distlock.strict} does not affect it. */
    default boolean isRequested() {
        return false;
    }

    /** What each of its messages ends with. */
    default String tag() {
        return "[distlock:%s]".formatted(id());
    }

    /** Returns the first three tags of a message, which a shortened version must keep. */
    static List<String> tagsIn(String message) {
        return Pattern.compile("\\[distlock:[a-z0-9.-]{1,80}]")
                .matcher(message)
                .results()
                .limit(3)
                .map(MatchResult::group)
                .toList();
    }

    /** Its text, remedy and tag. The arguments fill the placeholders of the text, and then those of the remedy. */
    default String message(Object... arguments) {
        return definition().describe(arguments) + " " + tag();
    }

    /** Creates the exception of a problem that is {@linkplain DefaultAction#ALWAYS_REJECTED always rejected}. */
    default <E extends Throwable> E rejection(Function<String, E> exception, Object... arguments) {
        return Rejection.mark(exception.apply(message(arguments)), this);
    }
}
