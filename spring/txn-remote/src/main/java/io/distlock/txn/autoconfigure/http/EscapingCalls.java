package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.Action;
import io.distlock.diagnostics.Detail;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.engine.TransactionProblems;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Reports calls that are about to leave their transaction, and throws if that is rejected. Thread-safe. */
final class EscapingCalls {

    private static final int ADDRESSES_PER_METHOD_MAX = 10;
    private static final int METHODS_MAX = 1_000;

    private final Map<String, Set<String>> reportedAddresses = new ConcurrentHashMap<>();

    /** Reports a call that reaches a service at an address other than its configured one. */
    void otherAddress(Transaction transaction, String service) {
        TransactionProblems.of(transaction).reportWithName(CallProblem.OTHER_ADDRESS, service, service);
    }

    void unknownService(Transaction transaction, String service) {
        TransactionProblems.of(transaction).reportWithName(CallProblem.UNLISTED_SERVICE, service, service);
    }

    void misspelledService(Transaction transaction, String service, String listed) {
        TransactionProblems.of(transaction)
                .reportWithName(CallProblem.MISSPELLED_SERVICE, service, listed, service, service);
    }

    /** Only warns, because a correct method can call a third party. */
    void unlistedAddress(Transaction transaction, OutgoingRequest request) {
        if (reportedAddresses.size() >= METHODS_MAX) {
            reportedAddresses.clear();
        }
        String method = transaction.options().name();
        Set<String> named = reportedAddresses.computeIfAbsent(method, any -> ConcurrentHashMap.newKeySet());
        if (named.size() < ADDRESSES_PER_METHOD_MAX) {
            named.add(request.origin());
        }
        if (named.contains(request.origin())
                || TransactionProblems.of(transaction).application().actionOf(CallProblem.UNLISTED_ADDRESS)
                        == Action.REJECT) {
            TransactionProblems.of(transaction)
                    .report(CallProblem.UNLISTED_ADDRESS, method, new Detail(request.method()), request.origin());
        }
    }

    /** Only warns, because the request may be meant to stay outside. */
    void chainedRequest(Transaction transaction, String service) {
        TransactionProblems.of(transaction)
                .report(CallProblem.CHAINED_REQUEST, transaction.options().name(), service);
    }

    void missedInterceptor(Transaction transaction, String service) {
        TransactionProblems.of(transaction).reportWithName(CallProblem.INTERCEPTOR_REMOVED, service);
    }

    void separateTransaction(Transaction transaction, String service) {
        TransactionProblems.of(transaction).reportWithName(CallProblem.TRANSACTION_ON_BREAKER_THREAD, service);
    }
}
