package io.distlock.txn.tcc;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.BranchesBelow;
import io.distlock.txn.spi.Decision;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.ManualSettlement;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A participant whose branches stand in several databases. The process that ran a try remembers where; others look for its row, which
 * has the key.
 * Thread-safe.
 */
final class RoutedParticipant implements TransactionParticipant, ManualSettlement {

    private final TccBranchParticipant participant;
    private final DatabaseRouting routing;
    private final ListedDatabases databases;

    RoutedParticipant(TccBranchParticipant participant, ListedDatabases databases) {
        this.participant = participant;
        this.routing = databases.routing();
        this.databases = databases;
    }

    @Override
    public String name() {
        return participant.name();
    }

    @Override
    public Vote prepare(BranchId branch) throws Exception {
        Optional<String> database = database(branch);
        if (database.isPresent()) {
            return routing.within(database.get(), () -> participant.prepare(branch));
        }
        rollback(branch);
        return Vote.ROLLBACK;
    }

    @Override
    public void commit(BranchId branch) throws Exception {
        String database = database(branch).orElseThrow(() -> RowSteps.unknown(branch));
        routing.within(database, () -> {
            participant.commit(branch);
            return branch;
        });
    }

    /** A branch that is nowhere may still arrive, and nobody knows in which database. */
    @Override
    public void rollback(BranchId branch) throws Exception {
        Optional<String> known = database(branch);
        for (String database : known.isPresent() ? List.of(known.get()) : routing.all()) {
            routing.within(database, () -> {
                participant.rollbackIn(database, branch);
                return branch;
            });
        }
    }

    @Override
    public BranchStatus status(BranchId branch) throws Exception {
        Optional<String> database = database(branch);
        if (database.isPresent()) {
            return routing.within(database.get(), () -> participant.status(branch));
        }
        // The try can still arrive in any database that is not fenced.
        Set<BranchStatus> found = EnumSet.noneOf(BranchStatus.class);
        for (String each : routing.all()) {
            found.add(routing.within(each, () -> participant.status(branch)));
        }
        return found.equals(EnumSet.of(BranchStatus.ROLLED_BACK)) ? BranchStatus.ROLLED_BACK : BranchStatus.UNKNOWN;
    }

    @Override
    public List<InDoubtBranch> inDoubt(int limit) throws Exception {
        Map<BranchId, InDoubtBranch> all = new LinkedHashMap<>(); // keys can share a table
        for (String database : databases.refresh()) {
            routing.within(database, () -> participant.inDoubt(limit))
                    .forEach(open -> all.putIfAbsent(open.branch(), open));
        }
        return all.values().stream()
                .sorted(Comparator.comparing(InDoubtBranch::age).reversed())
                .limit(limit)
                .toList();
    }

    @Override
    public BranchesBelow below(TransactionId transaction, String branch) throws Exception {
        Set<BranchId> all = new LinkedHashSet<>();
        Map<BranchId, BranchStatus> others = new LinkedHashMap<>();
        for (String database : routing.all()) {
            BranchesBelow found = routing.within(database, () -> participant.below(transaction, branch));
            all.addAll(found.branches());
            // An early rollback leaves a row in every database, which must not hide the row of the try.
            found.others()
                    .forEach((other, status) -> others.merge(
                            other, status, (first, second) -> first == BranchStatus.ROLLED_BACK ? second : first));
        }
        return new BranchesBelow(List.copyOf(all), true, others);
    }

    @Override
    public Object branchStore() {
        return List.of(participant.branchStore(), routing);
    }

    /** Depends on the keys, because an instance finds no branches in a database that its routing does not list. */
    @Override
    public Optional<String> storeIdentity() {
        return Optional.of("routed:" + String.join(",", new TreeSet<>(routing.all())));
    }

    @Override
    public boolean rollsBackInReverseOrder() {
        return participant.rollsBackInReverseOrder();
    }

    @Override
    public Optional<ManualSettlement> manualSettlement() {
        return Optional.of(this);
    }

    @Override
    public boolean isOpen(BranchId branch) throws Exception {
        Optional<String> database = database(branch);
        return database.isPresent() && routing.within(database.get(), () -> participant.isOpen(branch));
    }

    @Override
    public Map<String, String> arguments(BranchId branch) throws Exception {
        Optional<String> database = database(branch);
        return database.isPresent() ? routing.within(database.get(), () -> participant.arguments(branch)) : Map.of();
    }

    @Override
    public boolean settle(BranchId branch, Decision decision, String note) throws Exception {
        Optional<String> database = database(branch);
        return database.isPresent() && routing.within(database.get(), () -> participant.settle(branch, decision, note));
    }

    private Optional<String> database(BranchId branch) throws Exception {
        Optional<String> remembered = participant.database(branch);
        if (remembered.isPresent()) {
            return remembered;
        }
        Collection<String> listed = routing.all();
        for (String database : listed) {
            Optional<String> found = routing.within(database, () -> participant.findTry(branch, database));
            if (found.isPresent() && !listed.contains(found.get())) {
                // A router would fall back to its default database.
                throw new IllegalStateException(
                        "The try of branch %s ran in database '%s', which DatabaseRouting.all() does not list"
                                .formatted(branch, found.get()));
            }
            if (found.isPresent()) {
                return found;
            }
        }
        return Optional.empty();
    }
}
