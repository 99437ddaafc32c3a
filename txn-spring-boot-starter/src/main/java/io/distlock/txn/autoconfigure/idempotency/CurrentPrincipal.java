package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import java.security.Principal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Finds the authenticated principal of this thread, in Spring Security or else in the servlet request. */
final class CurrentPrincipal {

    private static final boolean HAS_SECURITY =
            isPresent("org.springframework.security.core.context.SecurityContextHolder");
    private static final boolean HAS_SERVLETS = isPresent("jakarta.servlet.http.HttpServletRequest")
            && isPresent("org.springframework.web.context.request.RequestContextHolder");

    private CurrentPrincipal() {}

    static Optional<String> name(Problems problems) {
        Optional<String> secured = HAS_SECURITY ? SpringSecurity.name(problems) : Optional.empty();
        return secured.isEmpty() && HAS_SERVLETS ? Servlets.name() : secured;
    }

    static @Nullable String nameOf(Principal principal, Problems problems) {
        return HAS_SECURITY ? SpringSecurity.nameOf(principal, problems) : principal.getName();
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, CurrentPrincipal.class.getClassLoader());
    }

    private static final class SpringSecurity {

        static Optional<String> name(Problems problems) {
            return Optional.ofNullable(SecurityContextHolder.getContext().getAuthentication())
                    .filter(authentication -> !(authentication instanceof AnonymousAuthenticationToken))
                    .map(authentication -> nameOf(authentication, problems));
        }

        /** Spring Security falls back to toString() for a principal of the application's own class. */
        static @Nullable String nameOf(Principal principal, Problems problems) {
            String name = principal.getName();
            Object user = principal instanceof Authentication authentication ? authentication.getPrincipal() : null;
            if (name != null && user != null && name.startsWith(user.getClass().getName() + "@")) {
                problems.report(
                        IdempotencyProblem.UNNAMED_PRINCIPAL, user.getClass().getName());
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
