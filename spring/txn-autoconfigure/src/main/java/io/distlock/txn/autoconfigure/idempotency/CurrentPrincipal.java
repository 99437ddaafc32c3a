package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import java.security.Principal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.security.authentication.AbstractAuthenticationToken;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.core.AuthenticatedPrincipal;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Finds the authenticated principal of this thread, in Spring Security or else in the servlet request. */
final class CurrentPrincipal {

    private static final boolean HAS_SECURITY =
            isPresent("org.springframework.security.core.context.SecurityContextHolder");
    static final boolean HAS_SERVLETS = isPresent("jakarta.servlet.http.HttpServletRequest")
            && isPresent("org.springframework.web.context.request.RequestContextHolder");

    private CurrentPrincipal() {}

    static Optional<String> name(Problems problems) {
        Optional<String> secured = HAS_SECURITY ? SpringSecurity.name(problems) : Optional.empty();
        return secured.isEmpty() && HAS_SERVLETS ? Servlets.name(problems) : secured;
    }

    static @Nullable String nameOf(Principal principal, Problems problems) {
        String name = principal.getName();
        if (HAS_SECURITY) {
            SpringSecurity.checkName(principal, name, problems);
        }
        if (!StringUtils.hasText(name)) {
            problems.report(
                    IdempotencyProblem.UNSTABLE_PRINCIPAL,
                    "a %s has no name".formatted(principal.getClass().getName()));
        }
        return name;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, CurrentPrincipal.class.getClassLoader());
    }

    private static final class SpringSecurity {

        static Optional<String> name(Problems problems) {
            return Optional.ofNullable(SecurityContextHolder.getContext().getAuthentication())
                    .filter(authentication -> !(authentication instanceof AnonymousAuthenticationToken))
                    .map(authentication -> CurrentPrincipal.nameOf(authentication, problems));
        }

        /** Spring Security falls back to toString() for a principal of the application's own class. */
        static void checkName(Principal principal, @Nullable String name, Problems problems) {
            Object user = principal instanceof Authentication authentication ? authentication.getPrincipal() : null;
            if (name == null || user == null) {
                return;
            }
            String type = user.getClass().getName();
            if (name.startsWith(type + "@")) {
                problems.report(IdempotencyProblem.UNNAMED_PRINCIPAL, type);
            } else if (!hasOwnName(user) && usesDefaultName(principal) && name.equals(user.toString())) {
                problems.report(
                        IdempotencyProblem.UNSTABLE_PRINCIPAL, "the name of a %s is its toString()".formatted(type));
            }
        }

        /** Otherwise nothing else calls toString(), which can load associations or fail. */
        private static boolean usesDefaultName(Principal principal) {
            return ClassUtils.getMethod(principal.getClass(), "getName").getDeclaringClass()
                    == AbstractAuthenticationToken.class;
        }

        private static boolean hasOwnName(Object user) {
            return user instanceof UserDetails
                    || user instanceof AuthenticatedPrincipal
                    || user instanceof Principal
                    || BeanUtils.isSimpleValueType(user.getClass());
        }
    }

    private static final class Servlets {

        static Optional<String> name(Problems problems) {
            if (!(RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes)) {
                return Optional.empty();
            }
            Principal user;
            try {
                user = attributes.getRequest().getUserPrincipal();
            } catch (IllegalStateException recycled) {
                problems.report(
                        IdempotencyProblem.UNSTABLE_PRINCIPAL,
                        "a call runs on another thread after its request has ended");
                return Optional.empty();
            }
            return Optional.ofNullable(user).map(principal -> nameOf(principal, problems));
        }
    }
}
