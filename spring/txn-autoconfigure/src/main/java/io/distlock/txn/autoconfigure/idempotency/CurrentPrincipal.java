package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.idempotency.Request.User;
import java.security.Principal;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.security.authentication.AbstractAuthenticationToken;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.core.AuthenticatedPrincipal;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.oauth2.core.ClaimAccessor;
import org.springframework.security.oauth2.core.OAuth2AuthenticatedPrincipal;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Identifies the user of a principal, or that of this thread, in Spring Security or else in the servlet request. Stateless. */
final class CurrentPrincipal {

    static final boolean HAS_SECURITY = isPresent("org.springframework.security.core.context.SecurityContextHolder");
    private static final boolean HAS_OAUTH = isPresent("org.springframework.security.oauth2.core.ClaimAccessor");
    static final boolean HAS_SERVLETS = isPresent("jakarta.servlet.http.HttpServletRequest")
            && isPresent("org.springframework.web.context.request.RequestContextHolder");

    private CurrentPrincipal() {}

    static Optional<User> user(Problems problems) {
        Optional<User> secured = HAS_SECURITY ? SpringSecurity.user(problems) : Optional.empty();
        return secured.isEmpty() && HAS_SERVLETS ? Servlets.user(problems) : secured;
    }

    /** Empty only if the application accepts a principal without a name. */
    static Optional<User> userOf(Principal principal, Problems problems) {
        String name = principal.getName();
        if (!StringUtils.hasText(name)) {
            problems.report(
                    IdempotencyProblem.UNNAMED_PRINCIPAL, principal.getClass().getName());
        } else if (HAS_SECURITY) {
            SpringSecurity.checkName(principal, name, problems);
        }
        String issuer = HAS_SECURITY && HAS_OAUTH ? OAuth.issuerOf(principal) : null;
        return Optional.ofNullable(name).map(known -> new User(known, issuer));
    }

    static boolean isAuthenticated(Principal principal) {
        return !HAS_SECURITY || !SpringSecurity.isAnonymous(principal);
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, CurrentPrincipal.class.getClassLoader());
    }

    private static final class SpringSecurity {

        static Optional<User> user(Problems problems) {
            return Optional.ofNullable(SecurityContextHolder.getContext().getAuthentication())
                    .filter(authentication -> !isAnonymous(authentication))
                    .flatMap(authentication -> userOf(authentication, problems));
        }

        static boolean isAnonymous(Principal principal) {
            return principal instanceof AnonymousAuthenticationToken;
        }

        /** Spring Security falls back to toString() for a principal of the application's own class. */
        static void checkName(Principal principal, String name, Problems problems) {
            Object user = principal instanceof Authentication authentication ? authentication.getPrincipal() : null;
            if (user == null) {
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

    private static final class OAuth {

        private static final String ISSUER = "iss";

        /** A converter that supplies its own principal usually keeps the token as the credentials. */
        static @Nullable String issuerOf(Principal principal) {
            if (!(principal instanceof Authentication authentication)) {
                return null;
            }
            Object issuer = issuerIn(authentication.getPrincipal());
            return Objects.toString(issuer == null ? issuerIn(authentication.getCredentials()) : issuer, null);
        }

        private static @Nullable Object issuerIn(@Nullable Object holder) {
            if (holder instanceof ClaimAccessor token) {
                return token.getClaims().get(ISSUER);
            }
            return holder instanceof OAuth2AuthenticatedPrincipal user
                    ? user.getAttributes().get(ISSUER)
                    : null;
        }
    }

    private static final class Servlets {

        static Optional<User> user(Problems problems) {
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
            return Optional.ofNullable(user).flatMap(principal -> userOf(principal, problems));
        }
    }
}
