package io.distlock.txn.remote;

import io.distlock.txn.engine.BranchCalls;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the numbers by which the vote of one delivery names its stores. Each number is a branch of the decision and gets its own command.
 *
 * <p>A database has a number of its own, and the tables of TCC and messages share one. If they are beside a single database, their number
 * includes it, so that a call to such a service remains one branch. Guarded by the transaction of the delivery.
 */
final class VoteNumbers {

    private final CallContext context;
    private final String delivery;
    private final Stores stores;
    private final List<Store> sharing;
    private final Map<Store, String> chosen = new HashMap<>();

    VoteNumbers(CallContext context, String delivery, Stores stores) {
        this.context = context;
        this.delivery = delivery;
        this.stores = stores;
        List<Store> databases = stores.filter(store -> store.hasOwnNumber() && !store.isReplica())
                .all();
        boolean includesDatabase = databases.size() == 1
                && !databases.get(0).isUnidentified()
                && stores.all().stream().anyMatch(store -> !store.hasOwnNumber());
        this.sharing = stores.filter(store -> !store.hasOwnNumber() || (includesDatabase && !store.isReplica()))
                .all();
    }

    /** Returns {@link #of}, for the stores as they are at its first call. An idle database reads its identity again just before that. */
    static UnaryOperator<String> fromFirstUse(CallContext context, String delivery, BranchCalls calls) {
        AtomicReference<@Nullable VoteNumbers> holder = new AtomicReference<>();
        return participant -> {
            VoteNumbers numbers = holder.get();
            if (numbers == null) {
                numbers = new VoteNumbers(context, delivery, Stores.of(calls));
                holder.set(numbers);
            }
            return numbers.of(participant);
        };
    }

    /** Returns the number that names the store of a participant, or the delivery if none can. */
    String of(String participant) {
        Optional<Store> store = stores.all().stream()
                .filter(each -> each.participants().contains(participant))
                .findFirst();
        if (store.isEmpty()) {
            return delivery;
        }
        if (!chosen.containsKey(store.get())) {
            chosen.put(store.get(), sharing.contains(store.get()) ? sharedNumber() : ownNumber(store.get()));
        }
        return chosen.getOrDefault(store.get(), delivery);
    }

    /** A table remembers ended branches, so a single one needs no name. */
    private String sharedNumber() {
        return stores.areSeveral() ? number(Fingerprint.ofSum(sharing)) : delivery;
    }

    private String ownNumber(Store store) {
        long hash = store.hashAsPrimary();
        String number = number(context.acceptsStoreCheck() ? Fingerprint.ofSum(hash) : Fingerprint.ofOne(hash));
        // An instance of an earlier release would acknowledge if it has only the other store.
        boolean isAmbiguous = BranchNumber.storesIn(number)
                .filter(fingerprint -> stores.all().stream()
                        .anyMatch(other ->
                                !other.equals(store) && other.hashesInVotes().anyMatch(fingerprint::matches)))
                .isPresent();
        // An instance of an earlier release rolls back the siblings of a number that it commits.
        boolean hasSibling = !context.acceptsStoreCheck()
                && chosen.values().stream()
                        .anyMatch(other -> BranchNumber.parent(other).equals(BranchNumber.parent(number)));
        return isAmbiguous || hasSibling ? delivery : number;
    }

    private String number(Fingerprint fingerprint) {
        return context.acceptsStoreCheck()
                ? BranchNumber.storeCheck(context.branch(), fingerprint)
                : BranchNumber.withStores(delivery, fingerprint);
    }
}
