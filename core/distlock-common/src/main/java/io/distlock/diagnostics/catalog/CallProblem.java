package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.ALWAYS_REJECTED;
import static io.distlock.diagnostics.DefaultAction.NEVER_REJECTED;
import static io.distlock.diagnostics.DefaultAction.REJECTED;
import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** Calls between services. */
public enum CallProblem implements Problem {
    /** A participant is called at another address than its configured one. The call would not join, and would stay after a rollback. */
    OTHER_ADDRESS(
            REJECTED,
            "Transaction '%s' calls service '%s' at an address that is not its configured one, so a rollback does not undo that call.",
            "Set distlock.txn.http.targets.%s.url to the address that the client uses. If that is intended, make the call in a method with"
                    + " @DistributedTransaction(propagation = NOT_SUPPORTED)."),

    /**
     * A transaction calls a service by name that is neither a participant nor an independent service. The call would not join, and would stay
     * after a rollback.
     */
    UNLISTED_SERVICE(
            REJECTED,
            "Transaction '%s' calls service '%s', which is not configured as a participant, so a rollback does not undo that call.%s",
            "Add it to distlock.txn.services (or distlock.txn.http.services), or set distlock.txn.http.targets.%s.url. If its work must not"
                    + " roll back, as in an ID, token or permission service, add it to distlock.txn.independent-services. To exempt one"
                    + " call, annotate its method with @DistributedTransaction(propagation = NOT_SUPPORTED). If it is a Dubbo provider that is"
                    + " listed under another name, set its dubbo.application.name to the listed name."),

    /** The interceptors of a {@code RestTemplate} were removed after startup. Its next call would not join, and would stay after a rollback. */
    INTERCEPTOR_REMOVED(
            REJECTED,
            "Transaction '%s' calls service '%s' through a RestTemplate whose interceptors were removed, so a rollback does not undo that"
                    + " call.",
            "Do not call setInterceptors with an empty list after startup."),

    /**
     * A bean injects the {@code FactoryBean} of an HTTP client instead of the client. Calls through the result of {@code getObject()} do not
     * join, and stay after a rollback.
     */
    CLIENT_FACTORY(
            WARN,
            "FactoryBean '%s' is injected into %s. A client that they obtain with getObject() does not propagate transactions, unless it"
                    + " was built from a builder bean.",
            "If it calls a listed service, inject the client instead of its factory."),

    /** Sentinel guards Feign clients directly. A fallback hides a call that Sentinel blocks, so the transaction commits without it. */
    SENTINEL_FALLBACK(
            WARN,
            "Sentinel blocks Feign calls before they join a transaction. If the client has a fallback, the transaction commits without"
                    + " the call.",
            "Name the services in @DistributedTransaction(writesTo = ...), and then add this problem to distlock.diagnostics.ignore. With"
                    + " spring.cloud.openfeign.circuitbreaker.enabled=true instead of feign.sentinel.enabled, calls that this service blocks also"
                    + " roll back, but its rules then need the client's contextId or name as their resource."),

    /** A new transaction begins on the thread of a circuit breaker, and calls a service. That call would stay after the caller's rollback. */
    TRANSACTION_ON_BREAKER_THREAD(
            REJECTED,
            "Transaction '%s' calls service '%s' from a separate transaction that began on a circuit breaker's thread, so a rollback does"
                    + " not undo that call.",
            "Put only the remote call inside the circuit breaker, or set"
                    + " spring.cloud.circuitbreaker.resilience4j.disable-thread-pool=true."),

    /**
     * A WebFlux application accepts calls or has {@code @Idempotent}, but Reactor's automatic context propagation is off. A write on another
     * thread would stay after a rollback, and one user could receive the result of another.
     */
    REACTOR_CONTEXT(
            REJECTED,
            "This WebFlux application needs Reactor's automatic context propagation to recognize the transaction and the user of a request.",
            "%s"),

    /**
     * Transactions propagate and {@code WebClient} is present, but Reactor's automatic context propagation is off. A request that is built inside
     * an operator, such as {@code flatMap}, does not join, and stays after a rollback.
     */
    WEB_CLIENT_CONTEXT(
            WARN,
            "Reactor's automatic context propagation is off, so a rollback does not undo a WebClient request that is built inside an operator,"
                    + " such as flatMap.",
            "%s"),

    /**
     * A transaction sends a request other than GET, HEAD or OPTIONS to an address that belongs to no listed or independent service. Its changes
     * would stay after a rollback.
     */
    UNLISTED_ADDRESS(
            REJECTED,
            "Transaction '%s' sends %s to %s, outside the address of every participant, so a rollback does not undo that call.%s",
            "If that is one of your services, add it to distlock.txn.services (or distlock.txn.http.services) and set"
                    + " distlock.txn.http.targets.<name>.url to this address. If its work must not roll back, as in an ID, token or search"
                    + " service, list it in distlock.txn.independent-services, with the same url property. To exempt one call, annotate its method with"
                    + " @DistributedTransaction(propagation = NOT_SUPPORTED). Call a third party from a @Try method."),

    /** Settings below {@code distlock.txn.http} exist, but propagation is not enabled. Calls to other services would stay after a rollback. */
    NOT_ENABLED(
            REJECTED,
            "%s is set, but distlock.txn.http.enabled is not, so a rollback does not undo calls to other services.",
            "Set it to true, or to false if that is intended."),

    /** The application has {@code txn-autoconfigure} without the rest of the starter. Calls to other services would stay after a rollback. */
    MISSING_MODULE(
            REJECTED,
            "txn-remote is not on the class path, so a rollback does not undo calls to other services.",
            "Depend on txn-spring-boot-starter or txn-jdbc-spring-boot-starter, with their transitive dependencies."),

    /**
     * A service keeps its own decision log, but has no server through which other services can query it. After its crash, their branches can
     * stay prepared, even once it has restarted.
     */
    UNREACHABLE_LOG(
            WARN,
            "This instance has no HTTP or gRPC server, so the services that it calls cannot query its decision log. If it crashes during"
                    + " a transaction, their rows can stay locked, even after its restart.",
            "Run a web server (spring-boot-starter-webmvc) that they can reach, or give all services one log with"
                    + " distlock.txn.log.scope=shared. Ignore this problem if it begins no transaction, or if another instance with the same"
                    + " name and log has a server."),

    /**
     * A probe has found that a participant does not run distlock on every instance. Calls to it fail inside transactions, before they are
     * sent. A gateway that responds to all probes itself looks the same.
     */
    SERVICE_WITHOUT_DISTLOCK(
            ALWAYS_REJECTED,
            "Service '%s' does not run distlock on every instance, so a rollback could not undo calls to it. %s",
            "Deploy it with the starter and distlock.txn.services; calls then resume automatically. If it has both, check"
                    + " distlock.txn.http.targets.%s.url, and let /txn/branches/** and Distlock-* headers pass any gateway. If a gateway"
                    + " must respond to the probes itself, set distlock.txn.http.targets.%s.probe=false."),

    /** A service with {@code require-transaction} is called without one, often from another thread. The call is not sent. */
    TRANSACTION_REQUIRED(
            ALWAYS_REJECTED,
            "Service '%s' was called without a transaction, although distlock.txn.http.targets.%s.require-transaction is true.",
            "To pass one to another thread, use TransactionCoordinator.propagating(executor)"),

    /**
     * A bean that builds HTTP clients is declared with a specific type, so distlock cannot wrap it. Its calls may follow redirects, and ignore
     * the settings of their target.
     */
    BUILDER_TYPE(
            WARN,
            "Calls in distributed transactions through clients from bean '%s' may follow redirects, which forwards their signed context to"
                    + " another address. They also ignore the settings of their target.",
            "Declare the bean's type as %s<?>."),

    /**
     * A custom builder of HTTP clients may ignore the setting that disables redirects. A redirect forwards the signed context to another
     * address.
     */
    REDIRECTS(
            WARN,
            "Calls in distributed transactions through clients from bean '%s' may follow redirects, which forwards their signed context to"
                    + " another address.",
            "Use %s.jdk(), or check that the builder applies the HttpClientSettings that it receives, and that no customizer enables"
                    + " redirects."),

    /**
     * The application's HTTP client builder rejects the settings of a target. Its calls may follow redirects, and ignore the target's TLS
     * bundle and timeout.
     */
    SETTINGS_REJECTED(
            WARN,
            "The application's HTTP client builder rejects the settings for calls in distributed transactions (%s). These calls may follow"
                    + " redirects, and ignore the target's ssl-bundle and connect-timeout.",
            "Use one of Spring Boot's builders, such as jdk(), or disable redirects and set a read timeout in your own."),

    /**
     * A service on another host is called without TLS. Calls can be read and modified in transit. It is rejected only for addresses that are
     * known at startup.
     */
    PLAIN_TEXT(
            WARN,
            "Transactions go to %s without TLS, so calls can be modified in transit.",
            "Enable TLS for their URLs, registered instances or gRPC channels, or set distlock.txn.http.encrypted-network=true if the"
                    + " network encrypts traffic"),

    /** A circuit breaker factory is final, or runs in a native image. Its threads and fallbacks bypass distributed transactions. */
    BREAKER_FACTORY(
            WARN,
            "Circuit breaker factory '%s' cannot be proxied, so its threads and fallbacks bypass distributed transactions.",
            "Do not use its breakers for calls to participating services."),

    /**
     * The server is Jetty with its default limit of threads. If all of them wait for the rows of a prepared branch, the command that releases
     * those rows cannot run.
     */
    JETTY_THREADS(
            WARN,
            "Phase-two commands and log queries share Jetty's request threads, whose limit can also apply to virtual threads. If all of"
                    + " them wait for the rows of a prepared branch, the command that releases those rows cannot run.",
            "Set server.jetty.threads.max (200 by default) above the highest number of concurrent requests, or use Tomcat."),

    /** An SSL bundle of a gRPC channel was reloaded. The application's existing channels keep the former certificates. */
    GRPC_CERTIFICATES(
            NEVER_REJECTED,
            "SSL bundle '%s' was updated. Phase-two commands use it, but the application's existing gRPC channels to '%s' keep the former"
                    + " certificates.",
            "Create those channels again, or restart the application before the certificates expire."),

    /**
     * A transaction calls one service several times, and a call lacks the header {@code Distlock-Writes}, so dependent calls cannot be
     * detected. The calls do not see each other's writes, and cannot change the same rows.
     */
    UNDECLARED_WRITES(
            WARN,
            "Transaction %s calls this service more than once. Each call is a separate XA branch in '%s': it does not see the writes of"
                    + " the others and cannot change the same rows.",
            "Combine calls that depend on each other, and let callers and proxies pass on the header Distlock-Writes."),

    /**
     * Earlier calls of the same transaction hold all connections of a pool, because their database keeps a prepared branch on its connection.
     * A further call would wait for ever.
     */
    POOL_HELD_BY_EARLIER_CALLS(
            ALWAYS_REJECTED,
            "Earlier calls of transaction %s hold all %s connections of '%s', because this database keeps a prepared branch on its"
                    + " connection.",
            "Combine the calls, or raise spring.datasource.hikari.maximum-pool-size"),

    /**
     * More transactions call this service than its pool can serve, and a call has waited for the pool's timeout or until its deadline. One or
     * two connections are reserved for further calls of transactions that already have a branch in the pool.
     */
    POOL_EXHAUSTED(
            ALWAYS_REJECTED,
            "No connection of '%s' became available within %s ms: %s calls of other transactions are using the pool.",
            "Limit the concurrency of the initiator, shorten the work, or raise spring.datasource.hikari.maximum-pool-size"),

    /** A call needs a lock that an earlier call of its transaction may hold until the outcome. It would wait for ever. */
    LOCK_HELD_BY_EARLIER_CALL(
            ALWAYS_REJECTED,
            "Lock '%s' is busy and may be held by an earlier call of the same transaction, %s. A lock is not reentrant across calls,"
                    + " because they cannot see each other's writes.",
            "Combine them into one call"),

    /**
     * An incoming call registers an after-commit callback, but nothing in its service records the outcome. The call votes to roll
     * back, because the callback would get {@code STATUS_UNKNOWN} instead of running after the commit.
     *
     * <p>With XA, create the table {@code distlock_txn_branch}. Otherwise, call a TCC participant in the same request, or set
     * {@code distlock.txn.services}.
     */
    UNRECORDED_OUTCOME(
            REJECTED,
            "An after-commit callback (%s) of an incoming call gets STATUS_UNKNOWN, because nothing in this service records the outcome.",
            "%s",
            "An after-commit callback (%s) of an incoming call would get STATUS_UNKNOWN, because nothing in this service records the outcome."),

    /** The branches that would record the outcome of an incoming call have voted read-only. Its callbacks get {@code STATUS_UNKNOWN}. */
    OUTCOME_OF_READ_ONLY_BRANCHES(
            NEVER_REJECTED,
            "The callbacks of %s get STATUS_UNKNOWN, because the branches that would record its outcome voted read-only.",
            "Call a @TccParticipant or send a message in the same request"),

    /** A participant of an incoming call does not implement {@code status}. The call's callbacks get {@code STATUS_UNKNOWN}. */
    PARTICIPANT_WITHOUT_STATUS(
            NEVER_REJECTED,
            "The participant of %s does not report its outcome, which after-commit callbacks need.",
            "Implement status()"),

    /**
     * Under JTA, {@code REQUIRES_NEW} or {@code NOT_SUPPORTED} follows a write of an incoming call. It does not see that write, cannot change
     * the same rows, and stays after a rollback.
     */
    SEPARATE_TRANSACTION(
            WARN,
            "%s runs outside the transaction of an incoming call, whose earlier @Transactional methods have not committed yet. It does not"
                    + " see their writes, cannot change the same rows, and survives a rollback.",
            "Use propagation REQUIRED if it depends on that work."),

    /**
     * An incoming call has transaction callbacks, and the application has a routing {@code DataSource}. They run without the route of the
     * method that registered them.
     */
    ROUTE_OF_CALLBACK(
            WARN,
            "An incoming call has transaction callbacks, and the application has a routing DataSource. They run after the handler has"
                    + " returned or on another thread, without the route of the method that registered them.",
            "If a callback uses the database, pass the routing key in its event and select the route there."),

    /**
     * Under JTA, an incoming call uses a routing {@code DataSource} outside {@code @Transactional}. Its statements share the first connection,
     * even if the route changes.
     */
    ROUTE_WITHOUT_TRANSACTION(
            WARN,
            "An incoming call used the routing DataSource %s outside any @Transactional method. Such statements share the first"
                    + " connection, even if the route changes.",
            "Put the work for each route in a @Transactional method."),

    /**
     * Two calls of one transaction, or a call and its caller, use the same table. Each is a branch of its own, so the later one would miss
     * the writes of the earlier. It only warns if the initiator or this service accepts the problem.
     */
    DEPENDENT(
            REJECTED,
            "%s uses database '%s', but cannot see what %s has %s there in the same distributed transaction. %s",
            "Combine the calls, use TCC, or declare @DistributedTransaction(independentCalls = true) where the transaction begins if they"
                    + " do not depend on each other."),

    /**
     * Independent work, or a statement that was prepared earlier, uses a table that another call of the transaction has written to, or that
     * call used the driver's own API. It can miss those writes.
     */
    POSSIBLY_DEPENDENT(
            WARN,
            "%s uses database '%s', but cannot see what %s has %s there in the same distributed transaction. %s",
            "Combine the calls, use TCC, or declare @DistributedTransaction(independentCalls = true) where the transaction begins if they"
                    + " do not depend on each other."),

    /**
     * A service that {@code writesTo} names has prepared no work when the transaction is about to commit. Its call was skipped, failed, wrote
     * nothing, or ran outside the transaction.
     */
    MISSING_WRITE(
            REJECTED,
            "Transaction '%s' lacks a write that writesTo requires, in %s. A call that escaped the transaction may have committed by itself.",
            "Check for a fallback, a caught error, an early return, another thread, REQUIRES_NEW, a client that Spring did not build, and a pool that does not"
                    + " join. To reject escaped calls, declare @DistributedTransaction(propagation = MANDATORY) on the called handler."),

    /** A method has {@code writesTo}, but transactions do not propagate to other services. It would commit without the check. */
    UNCHECKED_WRITES(
            REJECTED,
            "writesTo on %s has no effect, because transactions do not propagate to other services.",
            "Set distlock.txn.services. To run this application without its services, set distlock.txn.http.enabled=false."),

    /** A method has {@code writesTo}, but {@code distlock.txn.http.enabled} is false. It commits without the check. */
    DISABLED_WRITE_CHECK(
            WARN,
            "writesTo on %s has no effect, because distlock.txn.http.enabled is false.",
            "Remove that setting wherever the application calls its services."),

    /** A Dubbo provider throws after a call or statement that may have changed rows, and a filter maps the exception to a result. That write would commit. */
    MAPPED_FAILURE(
            REJECTED,
            "'%s' threw an exception that a filter mapped to a result. Its statements without an update count, and the writes of the services that it had called, would still commit.",
            "Let the exception reach the consumer, or check before the first write. To keep such writes, declare noRollbackFor on the service method."),

    /** A handler that may write rolled back its work, but returned a successful response. The transaction would commit without that work. */
    UNDONE_WORK(
            REJECTED,
            "Transaction '%s' lacks the work of %s, which was rolled back there although the call reported success.",
            "Let the exception leave the handler. If the call is optional, make it in a method of another bean with"
                    + " @DistributedTransaction(rollbackOnBranchFailure = false), and check its result there."),

    /**
     * A request other than GET, HEAD or OPTIONS returned a status of 400 or more, except 404, and the caller continued. The transaction would
     * commit without the work of that call.
     */
    CAUGHT_FAILURE(
            REJECTED,
            "Transaction '%s' lacks the work of a failed call: %s.",
            "Let the exception leave the transaction. If the call is optional, or you retry it, make it in a method of another bean with"
                    + " @DistributedTransaction(rollbackOnBranchFailure = false), and catch the exception there."),

    /**
     * A servlet handler of an incoming call returns a {@code Callable}, future or reactive type. Its branch belongs to the request's thread.
     *
     * <p>Do the work in the handler, and return its result.
     */
    ASYNCHRONOUS_HANDLER(
            ALWAYS_REJECTED,
            "A call of a distributed transaction cannot be completed on another thread, as happens when a handler returns a Callable,"
                    + " CompletionStage, DeferredResult or reactive type: its branch belongs to this one",
            ""),

    /**
     * A WebFlux handler completed on another thread, and did no work in its branch. Whatever it wrote through R2DBC, or on an executor of its
     * own, stays after a rollback.
     */
    HANDLER_ON_OTHER_THREAD(
            NEVER_REJECTED,
            "The handler of %s completed on another thread, and did no work in its distributed transaction. A rollback does not undo writes on"
                    + " other threads or through R2DBC.",
            "If it writes, call JDBC or JPA directly, in a handler with plain arguments and a plain result. To keep other requests off the event loop,"
                    + " enable virtual threads, or set an executor, without a predicate, in WebFluxConfigurer.configureBlockingExecution."),

    /**
     * The response of an incoming call exceeds {@code distlock.txn.http.server.max-response-size}. It cannot be held back until the vote, so
     * the call fails.
     *
     * <p>Return less data, or raise the limit.
     */
    RESPONSE_TOO_LARGE(
            ALWAYS_REJECTED,
            "The response of a call of a distributed transaction is longer than the %s bytes of distlock.txn.http.server.max-response-size",
            ""),

    /**
     * An unlisted target has the name of a listed service without its dashes, as {@code DISTLOCK_TXN_HTTP_TARGETS_STOCKSERVICE_URL} creates
     * for {@code stock-service}. Calls to its address are signed for the wrong name, and the service responds with 401.
     */
    MISSPELLED_TARGET(
            WARN,
            "distlock.txn.http.targets.%s defines another service than the listed '%s', which rejects calls under that name with 401.",
            "Use the listed name. In environment variables, write its dashes as underscores: DISTLOCK_TXN_HTTP_TARGETS_%s_URL."),

    /**
     * A handler returned a successful status, although its work rolls back. The caller's transaction rolls back too. Further votes of the same
     * handler are logged at INFO level.
     */
    HIDDEN_ROLLBACK(
            NEVER_REJECTED,
            "%s votes to roll back branch %s: %s.",
            "Its status reports success, which is expected only if %s returns business errors that way.");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    CallProblem(DefaultAction action, String text, String remedy) {
        this(action, text, remedy, text);
    }

    CallProblem(DefaultAction action, String text, String remedy, String rejectedText) {
        this.definition = new Definition(Definition.id("calls", name()), action, text, remedy, rejectedText);
    }

    @Override
    public Definition definition() {
        return definition;
    }

    @Override
    public boolean isLoggedEachTime() {
        return this == OUTCOME_OF_READ_ONLY_BRANCHES || this == PARTICIPANT_WITHOUT_STATUS;
    }

    @Override
    public boolean isRequested() {
        return this == MISSING_WRITE;
    }
}
