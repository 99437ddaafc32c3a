package io.distlock.txn.history;

import io.distlock.diagnostics.CauseChain;
import io.distlock.diagnostics.Printable;
import io.distlock.diagnostics.Supertypes;
import io.distlock.txn.DistributedTransactionException;
import io.distlock.txn.conflict.Failure;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.remote.RemoteCallException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Describes why a transaction failed: each failure once, the root first, in clauses that are separated by semicolons. Stateless. */
final class Causes {

    private static final int TEXT_LENGTH_MAX = 500;

    /** The messages of HTTP clients quote URLs, whose user and query can contain credentials. */
    private static final Pattern URL = Pattern.compile("(://)(?:[^\\s/?@]*+@)?([^\\s?\"]*+)(?:\\?[^\\s\"\\]]*+)?");

    /** The exceptions with which clients report an error response. Their messages repeat that response. */
    private static final Set<String> ERROR_RESPONSES = Set.of(
            "feign.FeignException",
            "io.grpc.StatusRuntimeException",
            "org.springframework.web.client.RestClientResponseException",
            "org.springframework.web.reactive.function.client.WebClientResponseException");

    private Causes() {}

    /** If distlock ended the transaction, as on a timeout, its reason comes before the failed call and the application's exception. */
    static String ofTransaction(Optional<Failure> call, TransactionDetails details, Optional<Throwable> rollbackCause) {
        Optional<Throwable> first = rollbackCause.filter(cause ->
                cause instanceof DistributedTransactionException && !(call.isPresent() && details.isVote(cause)));
        return join(first, call, details, Stream.concat(rollbackCause.stream(), details.exception().stream()));
    }

    /** The handler's exception comes before the rollback cause, which may only be the status of its response or the caller's timeout. */
    static String ofIncomingCall(
            Optional<Failure> call, TransactionDetails details, Optional<Throwable> rollbackCause) {
        return join(
                Optional.empty(), call, details, Stream.concat(details.exception().stream(), rollbackCause.stream()));
    }

    /** Describes an exception by its root cause, followed by what the outermost exception adds. */
    static String of(Throwable failure) {
        try {
            return URL.matcher(describe(failure, CauseChain.rootOf(failure))).replaceAll("$1$2");
        } catch (RuntimeException | StackOverflowError e) { // getMessage() can print a lazy or cyclic entity
            return failure.getClass().getName();
        }
    }

    private static String join(
            Optional<Throwable> first, Optional<Failure> call, TransactionDetails details, Stream<Throwable> others) {
        List<String> clauses = new ArrayList<>();
        Set<Throwable> roots = Collections.newSetFromMap(new IdentityHashMap<>());
        first.ifPresent(failure -> {
            roots.add(CauseChain.rootOf(failure));
            clauses.add(of(failure));
        });
        if (first.filter(RemoteCallException.class::isInstance).isEmpty()) { // that exception describes the call
            call.map(Failure::cause).ifPresent(clauses::add);
        }
        for (Throwable failure : others.toList()) {
            Throwable root = CauseChain.rootOf(failure);
            if (roots.add(root) && !(call.isPresent() && details.isVote(root))) {
                clauses.add(
                        call.isPresent() && Supertypes.include(root.getClass(), ERROR_RESPONSES::contains)
                                ? "the client threw " + root.getClass().getName()
                                : of(failure));
            }
        }
        return clauses.isEmpty()
                ? "The application requested the rollback"
                : String.join("; ", clauses.stream().distinct().toList());
    }

    @SuppressWarnings("ReferenceEquality")
    private static String describe(Throwable failure, Throwable root) {
        String outer = failure.toString();
        String inner = root.toString();
        if (root == failure) {
            return printable(outer);
        }
        String message = root.getMessage();
        if (message == null) { // a class name alone explains less than the exception that wraps it
            return printable(outer) + (outer.endsWith(inner) ? "" : ", caused by " + printable(inner));
        }
        String added = Stream.of(": " + inner, "; " + inner, ": " + message, "; " + message)
                .filter(outer::endsWith)
                .findFirst()
                .map(quote -> outer.substring(0, outer.length() - quote.length()))
                .orElse(outer);
        return printable(inner) + "; reported as " + printable(added);
    }

    private static String printable(String text) {
        return Printable.of(text, TEXT_LENGTH_MAX);
    }
}
