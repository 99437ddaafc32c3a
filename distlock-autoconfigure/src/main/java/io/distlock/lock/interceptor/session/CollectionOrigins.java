package io.distlock.lock.interceptor.session;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.internal.FilterImpl;
import org.hibernate.persister.collection.CollectionPersister;

/**
 * Records what has kept rows out of the collections of a session: the query that filled one, or a filter. That can be long before the first lock.
 * Confined to one thread.
 */
final class CollectionOrigins {

    private static final Object SEVERAL = new Object();

    private final SessionImplementor session;

    /** The filters under which each kind of collection was filled, or {@link #SEVERAL}. Absent if there were none. */
    private final Map<CollectionPersister, Object> filters = new HashMap<>();

    private final List<Runnable> streams = new ArrayList<>();

    CollectionOrigins(SessionImplementor session) {
        this.session = session;
    }

    /** Whether a select can fill a collection with a part of its rows. */
    static boolean matter(Fetches fetches, SessionImplementor session) {
        return !fetches.restricted().isEmpty()
                || (!fetches.filled().isEmpty()
                        && session.getLoadQueryInfluencers().hasEnabledFilters());
    }

    /** Returns the collections that the select may restrict, apart from those of the entities that it loads. */
    List<PersistentCollection<?>> beforeSelect(Fetches fetches) {
        fetches.filled().forEach(this::recordFilters);
        return fetches.restricted().isEmpty()
                ? new ArrayList<>()
                : find(fetches.restricted()::containsKey, collection -> !collection.wasInitialized());
    }

    /** Called for an entity that a select has loaded. */
    void loaded(Object entity, EntityEntry entry, Fetches fetches) {
        if (!fetches.restricted().isEmpty() && entry.getPersister().hasCollections()) {
            EarlierEntity owner = EarlierEntity.of(entity, entry);
            owner.collections(session).forEach(each -> restrict(owner, each.collection(), each.persister(), fetches));
        }
    }

    /** Any later row of a stream can fill these collections. Returns the action for its end. */
    Runnable watch(List<PersistentCollection<?>> unfilled, Fetches fetches) {
        Runnable stream = () -> restrictFilled(unfilled, fetches);
        if (!unfilled.isEmpty()) {
            streams.add(stream);
        }
        return () -> {
            if (streams.remove(stream)) {
                stream.run();
            }
        };
    }

    /** Records what open streams have filled so far. */
    void settle() {
        streams.forEach(Runnable::run);
    }

    void restrictFilled(List<PersistentCollection<?>> collections, Fetches fetches) {
        var context = session.getPersistenceContextInternal();
        for (PersistentCollection<?> collection : collections) {
            Object owner = collection.wasInitialized() ? collection.getOwner() : null;
            EntityEntry entry = owner == null ? null : context.getEntry(owner);
            var known = context.getCollectionEntry(collection);
            if (owner != null && entry != null && known != null && known.getLoadedPersister() != null) {
                restrict(EarlierEntity.of(owner, entry), collection, known.getLoadedPersister(), fetches);
            }
        }
    }

    /** Returns the collections of earlier entities that a select with the same condition and parameters has filled. */
    List<StoredCollection> filledBy(Fetches fetches, Holding holding) {
        List<StoredCollection> found = new ArrayList<>();
        for (var collection : find(fetches.restricted()::containsKey, PersistentCollection::wasInitialized)) {
            StoredCollection.of(collection, session)
                    .filter(each -> each.owner()
                            .filter(owner -> owner.isEarlier(holding))
                            .map(owner -> owner.restrictionOf(each))
                            .filter(by -> by.query() != null
                                    && by.equals(fetches.restricted().get(each.persister())))
                            .isPresent())
                    .filter(this::hasCurrentFilters)
                    .ifPresent(found::add);
        }
        return found;
    }

    /** Whether a query would now use the filters that the collection was filled with. One that the application has created had none to heed. */
    boolean hasCurrentFilters(StoredCollection stored) {
        return stored.collection().isDirectlyAccessible()
                || filters.getOrDefault(stored.persister(), Map.of()).equals(filtersOf(stored.persister()));
    }

    private static void restrict(
            EarlierEntity owner, PersistentCollection<?> collection, CollectionPersister persister, Fetches fetches) {
        Restriction restriction = fetches.restricted().get(persister);
        if (restriction != null) {
            owner.restrict(collection, restriction);
        }
    }

    private void recordFilters(CollectionPersister persister) {
        Map<String, ?> now = filtersOf(persister);
        Object before = filters.get(persister);
        if (before != null || !now.isEmpty()) {
            boolean isSame = before != null
                    ? before.equals(now)
                    : find(persister::equals, each -> each.wasInitialized() && !each.isDirectlyAccessible())
                            .isEmpty();
            filters.put(persister, isSame ? now : SEVERAL);
        }
    }

    private Map<String, ?> filtersOf(CollectionPersister persister) {
        var influencers = session.getLoadQueryInfluencers();
        if (!influencers.hasEnabledFilters() || !persister.isAffectedByEnabledFilters(session)) {
            return Map.of();
        }
        Map<String, Object> parameters = new HashMap<>();
        for (String name : influencers.getEnabledFilterNames()) {
            if (influencers.getEnabledFilter(name) instanceof FilterImpl filter) {
                parameters.put(name, new HashMap<>(filter.getParameters()));
            }
        }
        return parameters;
    }

    private List<PersistentCollection<?>> find(
            Predicate<CollectionPersister> kind, Predicate<PersistentCollection<?>> state) {
        List<PersistentCollection<?>> found = new ArrayList<>();
        session.getPersistenceContextInternal()
                .forEachCollectionEntry(
                        (collection, entry) -> {
                            if (state.test(collection)
                                    && entry.getLoadedPersister() != null
                                    && kind.test(entry.getLoadedPersister())) {
                                found.add(collection);
                            }
                        },
                        false);
        return found;
    }
}
