package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.autoconfigure.ParticipantSource;
import io.distlock.txn.autoconfigure.RunningEngine;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.endpoint.TransactionView.Branch;
import io.distlock.txn.autoconfigure.endpoint.TransactionView.Origin;
import io.distlock.txn.autoconfigure.endpoint.TransactionView.Role;
import io.distlock.txn.engine.StoreCheck;
import io.distlock.txn.engine.TransactionDetails;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.history.OutcomeHistory.Title;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.xa.XaParticipant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the business key to a transaction, and tells which calls and databases its branches stand for. Thread-safe.
 *
 * @param handlers finds the handler of the incoming call that prepared a branch
 */
record TransactionDescriptions(
        TransactionEngines engines,
        Supplier<Stream<ParticipantSource>> sources,
        Function<BranchId, Optional<String>> handlers) {

    /** The number of a call of this process, optionally followed by its delivery and the name of its stores. */
    private static final Pattern DIRECT_CALL = Pattern.compile("(\\d+)(?:\\.\\d+(?:\\.0\\d*\\.\\d+)?)?");

    private static final Pattern ONE_LEVEL = Pattern.compile("(?:\\.0\\d*)?\\.\\d+");
    private static final String ENDED = "ended";

    List<TransactionView> addTo(Collection<TransactionView> views) {
        Set<String> resources = sources.get()
                .flatMap(source -> source.participants().stream())
                .filter(XaParticipant.class::isInstance)
                .map(TransactionParticipant::name)
                .collect(Collectors.toSet());
        return views.stream().map(view -> describe(view, resources)).toList();
    }

    private TransactionView describe(TransactionView view, Set<String> resources) {
        TransactionId id = TransactionId.parse(view.id());
        Optional<TransactionEngine> initiator = engines.started().stream()
                .map(RunningEngine::engine)
                .filter(engine -> engine.hasBegun(id))
                .findFirst();
        TransactionDetails details = initiator
                .flatMap(engine -> engine.find(id))
                .map(TransactionDetails::of)
                .orElseGet(TransactionDetails::new);
        TransactionView described = view.mapBranches(branch -> branch.with(
                branch.target() == null || resources.contains(branch.participant())
                        ? ownRole(branch, id, resources.contains(branch.participant()))
                        : roleOfCall(branch, view, details)));
        Title kept = engines.history().unconfirmed(id).orElse(null);
        if (kept != null) {
            return described.with(
                    kept.name(), new Origin(true, kept.businessKey().orElse(null), null));
        }
        Branch local =
                details.localDatabase().map(name -> localBranch(name, view)).orElse(null);
        Origin origin = new Origin(true, details.businessKey().orElse(null), local);
        return initiator.isEmpty() ? described : described.with(view.name(), origin);
    }

    private Role ownRole(Branch branch, TransactionId id, boolean isResource) {
        return new Role(
                handlers.apply(branch.id(id)).orElse(null),
                isResource ? branch.participant() : null,
                null,
                flag(isResource && branch.isPrepared()));
    }

    private static Role roleOfCall(Branch branch, TransactionView view, TransactionDetails details) {
        Matcher number = DIRECT_CALL.matcher(branch.branch());
        boolean isPlaceholder = isPlaceholder(branch, view);
        return new Role(
                number.matches() ? details.request(number.group(1)).orElse(null) : null,
                null,
                flag(isPlaceholder),
                flag(!isPlaceholder && branch.isPrepared()));
    }

    /** A store check is shown while it fails. */
    private static boolean isPlaceholder(Branch branch, TransactionView view) {
        String number = branch.branch();
        if (StoreCheck.callOf(number).isPresent()) {
            return branch.lastError() == null;
        }
        return ENDED.equals(branch.state())
                && view.branches().stream()
                        .map(Branch::branch)
                        .anyMatch(other -> other.startsWith(number)
                                && ONE_LEVEL
                                        .matcher(other.substring(number.length()))
                                        .matches());
    }

    private static Branch localBranch(String database, TransactionView view) {
        boolean hasEnded = Set.of("committing", "rolling-back", ENDED).contains(view.state());
        return Branch.of("local", database)
                .known(hasEnded ? ENDED : "open", 0, view.doubt())
                .with(new Role(null, database, null, null));
    }

    private static @Nullable Boolean flag(boolean value) {
        return value ? true : null;
    }
}
