package io.distlock.txn.autoconfigure.idempotency;

import java.security.Principal;
import java.util.Optional;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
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

    static Optional<String> name() {
        Optional<String> secured = HAS_SECURITY ? SpringSecurity.name() : Optional.empty();
        return secured.isEmpty() && HAS_SERVLETS ? Servlets.name() : secured;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, CurrentPrincipal.class.getClassLoader());
    }

    private static final class SpringSecurity {

        static Optional<String> name() {
            return Optional.ofNullable(SecurityContextHolder.getContext().getAuthentication())
                    .filter(authentication -> !(authentication instanceof AnonymousAuthenticationToken))
                    .map(Principal::getName);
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
