package io.distlock.txn.autoconfigure.incoming;

import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.web.ErrorResponse;

/**
 * Describes an exception for a response header. A caller may copy that header to its own client, so it has only the type and the text that
 * the application has written for clients. Stateless.
 */
final class ClientVisibleCause {

    private static final boolean HAS_SPRING_WEB =
            ClassUtils.isPresent("org.springframework.web.ErrorResponse", ClientVisibleCause.class.getClassLoader());

    private ClientVisibleCause() {}

    static String of(Throwable thrown) {
        Throwable cause = unwrap(thrown);
        String detail = HAS_SPRING_WEB ? Web.detailOf(cause) : null;
        return ClassUtils.getShortName(cause.getClass()) + (detail == null ? "" : ": " + detail);
    }

    /** Whether the description has more than the type. */
    static boolean hasDetail(Throwable thrown) {
        return HAS_SPRING_WEB && Web.detailOf(unwrap(thrown)) != null;
    }

    private static Throwable unwrap(Throwable thrown) {
        return thrown.getClass().getName().equals("jakarta.servlet.ServletException") && thrown.getCause() != null
                ? thrown.getCause()
                : thrown;
    }

    private static final class Web {

        static @Nullable String detailOf(Throwable cause) {
            return cause instanceof ErrorResponse error && error.getStatusCode().is4xxClientError()
                    ? error.getBody().getDetail()
                    : null;
        }
    }
}
