package io.distlock.txn.autoconfigure.idempotency;

import io.distlock.diagnostics.Problems;
import io.distlock.txn.idempotency.Request.User;
import java.security.Principal;
import java.util.List;
import java.util.Optional;

/** Knows the user of the WebFlux request for which a thread works, and withholds stored results from a thread that may have lost it. Thread-safe. */
final class ReactiveUsers {

    /** Set by Reactor's context propagation. It is empty in an anonymous request, and null outside of requests. */
    static final ThreadLocal<Optional<Principal>> CURRENT = new ThreadLocal<>();

    /**
     * Code that begins work of its own. Any other thread without a request may have taken its task from one, which nothing reveals, so an
     * unknown origin is reported.
     */
    private static final List<String> ORIGINS = List.of(
            "org.springframework.kafka.listener.",
            "org.springframework.amqp.rabbit.listener.",
            "org.springframework.jms.listener.",
            "org.apache.rocketmq.client.impl.consumer.",
            "org.springframework.scheduling.support.ScheduledMethodRunnable",
            "org.quartz.",
            "io.grpc.stub.ServerCalls$",
            "org.apache.dubbo.rpc.proxy.",
            "io.distlock.txn.tcc.",
            "org.springframework.boot.SpringApplication",
            "org.junit.");

    private final Problems problems;
    private volatile boolean hasUsers;

    ReactiveUsers(Problems problems) {
        this.problems = problems;
    }

    /** Records that the application authenticates users. This precedes every call on behalf of one. */
    void authenticated() {
        hasUsers = true;
    }

    Optional<User> current() {
        Optional<Principal> principal = CURRENT.get();
        return principal == null
                ? Optional.empty()
                : principal.flatMap(user -> CurrentPrincipal.userOf(user, problems));
    }

    /** Whether this thread may work for a user without having the context of the request. */
    boolean mayBeLost() {
        return hasUsers && CURRENT.get() == null && !hasKnownOrigin();
    }

    private static boolean hasKnownOrigin() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> ORIGINS.stream().anyMatch(frame.getClassName()::startsWith)));
    }
}
