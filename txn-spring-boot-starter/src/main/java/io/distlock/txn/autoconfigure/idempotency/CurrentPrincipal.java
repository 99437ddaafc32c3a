package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.spring.settings.StrictMode;
import java.security.Principal;
import java.util.Optional;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Finds the authenticated principal of this thread, in Spring Security or else in the servlet request. */
final class CurrentPrincipal {

    private static final Log logger = LogFactory.getLog(CurrentPrincipal.class);

    private static final boolean HAS_SECURITY =
            isPresent("org.springframework.security.core.context.SecurityContextHolder");
    private static final boolean HAS_SERVLETS = isPresent("jakarta.servlet.http.HttpServletRequest")
            && isPresent("org.springframework.web.context.request.RequestContextHolder");

    private CurrentPrincipal() {}

    static Optional<String> name(StrictMode strict) {
        Optional<String> secured = HAS_SECURITY ? SpringSecurity.name(strict) : Optional.empty();
        return secured.isEmpty() && HAS_SERVLETS ? Servlets.name() : secured;
    }

    static @Nullable String nameOf(Principal principal, StrictMode strict) {
        return HAS_SECURITY ? SpringSecurity.nameOf(principal, strict) : principal.getName();
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, CurrentPrincipal.class.getClassLoader());
    }

    private static final class SpringSecurity {

        static Optional<String> name(StrictMode strict) {
            return Optional.ofNullable(SecurityContextHolder.getContext().getAuthentication())
                    .filter(authentication -> !(authentication instanceof AnonymousAuthenticationToken))
                    .map(authentication -> nameOf(authentication, strict));
        }

        /** Spring Security falls back to toString() for a principal of the application's own class. */
        static @Nullable String nameOf(Principal principal, StrictMode strict) {
            String name = principal.getName();
            Object user = principal instanceof Authentication authentication ? authentication.getPrincipal() : null;
            if (name != null && user != null && name.startsWith(user.getClass().getName() + "@")) {
                strict.report(
                        logger,
                        "@Idempotent cannot recognize the user of a repeated call, because the principal %s has no name."
                                .formatted(user.getClass().getName()),
                        "Let it implement AuthenticatedPrincipal or UserDetails.");
            }
            return name;
        }
    }

    private static final class Servlets {

        static Optional<String> name() {
            return RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes
                    ? Optional.ofNullable(attributes.getRequest().getUserPrincipal())
                            .map(Principal::getName)
                    : Optional.empty();
        }
    }
}
