package io.distlock.txn.autoconfigure.http;

import io.distlock.spring.ConfigurationException;
import io.distlock.spring.settings.StrictMode;
import io.distlock.txn.Transaction;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * Decides whether clients other than Spring Boot's builders propagate transactions, and reports calls that leave one. Those clients are
 * opt-in, because an existing application may use them for services that cannot vote. Thread-safe.
 */
public final class PropagationPolicy {

    private static final Log logger = LogFactory.getLog(PropagationPolicy.class);
    private static final String LEAVE =
            "If that is intended, make the call in a method with @DistributedTransaction(propagation = NOT_SUPPORTED).";

    private static final String INDEPENDENT =
            "If its work must not roll back, as in an ID, token or permission service, add it to distlock.txn.independent-services."
                    + " To exempt one call, annotate its method with @DistributedTransaction(propagation = NOT_SUPPORTED).";
    private static final int ADDRESSES_PER_METHOD_MAX = 10;
    private static final int METHODS_MAX = 1_000;

    private final boolean coversAllClients;
    private final StrictMode strict;
    private final StrictMode warnings = new StrictMode(false);
    private final Map<String, Set<String>> reportedAddresses = new ConcurrentHashMap<>();

    PropagationPolicy(HttpBranchProperties properties, StrictMode strict) {
        this.coversAllClients = strict.isEnabled() || !properties.services().isEmpty();
        this.strict = strict;
    }

    public boolean coversAllClients() {
        return coversAllClients;
    }

    /** Reports a call that reaches a service at an address other than its configured one. */
    void otherAddress(Transaction transaction, String service) {
        report(
                transaction,
                "calls service '%s' at an address that is not its configured one".formatted(service),
                "Set distlock.txn.http.targets.%s.url to the address that the client uses. %s"
                        .formatted(service, LEAVE));
    }

    void unknownService(Transaction transaction, String service) {
        report(
                transaction,
                "calls service '%s', which is not configured as a participant".formatted(service),
                "Add it to distlock.txn.services (or distlock.txn.http.services). " + INDEPENDENT);
    }

    void misspelledService(Transaction transaction, String service, String listed) {
        report(
                transaction,
                "calls service '%s', which is not configured as a participant".formatted(service),
                ("The listed service '%1$s' has no address that responds. If it is a typo, change it to '%2$s' in"
                                + " distlock.txn.services. Otherwise, add '%2$s' there or to distlock.txn.independent-services.")
                        .formatted(listed, service));
    }

    /** Only warns, because a correct method can call a third party. */
    void unlistedAddress(Transaction transaction, OutgoingRequest request) {
        if (reportedAddresses.size() >= METHODS_MAX) {
            reportedAddresses.clear();
        }
        String method = transaction.options().name();
        Set<String> reported = reportedAddresses.computeIfAbsent(method, any -> ConcurrentHashMap.newKeySet());
        if (reported.size() < ADDRESSES_PER_METHOD_MAX && reported.add(request.origin())) {
            logger.warn(
                    ("Transaction '%s' sends %s to %s, outside the address of every participant, so a rollback does not undo that"
                                    + " call. If that is one of your services, add it to distlock.txn.services (or distlock.txn.http.services) and set"
                                    + " distlock.txn.http.targets.<name>.url to this address. %s Call a third party from a @Try method.")
                            .formatted(method, request.method(), request.origin(), INDEPENDENT));
        }
    }

    /** Only warns, also in strict mode, because the request may be meant to stay outside. */
    void chainedRequest(Transaction transaction, String service) {
        warnings.report(
                logger,
                ("Transaction '%s' calls service '%s' with a WebClient request that was built inside an operator, such as flatMap"
                                + " or onErrorResume, so a rollback does not undo that call.")
                        .formatted(transaction.options().name(), service),
                "Build the request before the operator, or block() between the calls.");
    }

    void missedInterceptor(Transaction transaction, String service) {
        report(
                transaction,
                "calls service '%s' through a RestTemplate whose interceptors were removed".formatted(service),
                "Do not call setInterceptors with an empty list after startup.");
    }

    void uncoveredClient(Transaction transaction, String service, String client) {
        report(
                transaction,
                "calls service '%s' through %s".formatted(service, client),
                "List the services in distlock.txn.http.services to propagate transactions through every client.");
    }

    void separateTransaction(Transaction transaction, String service) {
        report(
                transaction,
                "calls service '%s' from a separate transaction that began on a circuit breaker's thread"
                        .formatted(service),
                "Put only the remote call inside the circuit breaker, or set spring.cloud.circuitbreaker.resilience4j.disable-thread-pool=true.");
    }

    private void report(Transaction transaction, String what, String remedy) {
        try {
            strict.report(
                    logger,
                    "Transaction '%s' %s, so a rollback does not undo that call."
                            .formatted(transaction.options().name(), what),
                    remedy);
        } catch (ConfigurationException e) {
            transaction.setRollbackOnly(e); // a fallback may swallow the exception
            throw e;
        }
    }
}
