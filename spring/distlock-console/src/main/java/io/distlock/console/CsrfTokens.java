package io.distlock.console;

import io.distlock.console.ConsoleSettings.Csrf;
import org.jspecify.annotations.Nullable;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/** Finds the token that Spring Security has for a request of a servlet. On WebFlux the script takes it from the cookie, if there is one. */
final class CsrfTokens {

    private static final boolean IS_PRESENT =
            ClassUtils.isPresent("org.springframework.security.web.csrf.CsrfToken", CsrfTokens.class.getClassLoader());

    private CsrfTokens() {}

    static @Nullable Csrf current() {
        return IS_PRESENT ? ServletRequest.token() : null;
    }

    /** Apart, because its types may be absent. */
    private static final class ServletRequest {

        static @Nullable Csrf token() {
            RequestAttributes request = RequestContextHolder.getRequestAttributes();
            if (request == null) {
                return null;
            }
            Object found = request.getAttribute(CsrfToken.class.getName(), RequestAttributes.SCOPE_REQUEST);
            return found instanceof CsrfToken token ? new Csrf(token.getHeaderName(), token.getToken()) : null;
        }
    }
}
