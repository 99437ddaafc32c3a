package io.distlock.lock.interceptor.session;

import static org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer.UNFETCHED_PROPERTY;

import io.distlock.jdbc.DatabaseProduct;
import io.distlock.lock.interceptor.session.ValueComparison.Tolerance;
import io.distlock.spring.DeferredCommit;
import jakarta.persistence.EntityManager;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.hibernate.CacheMode;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentBag;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.graph.GraphSemantic;
import org.hibernate.graph.spi.RootGraphImplementor;
import org.hibernate.internal.FilterImpl;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.ManyToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stored state of entities with Hibernate's own loader, which knows every mapping. It uses the connection of the application's session,
 * and runs no statement through that session, which could release the connection. Confined to one thread.
 */
final class SecondSession {

    /**
     * A connection that streams a result, a large object outside a transaction, or a transaction that has failed. None of them ends a transaction,
     * so the application continues as it would without our read.
     */
    private static final Pattern BUSY = Pattern.compile(SnapshotReads.STREAMING + "|25P0.");

    private static final int BATCH_SIZE = 256;

    private final LockedSession owner;
    private final LockedSessions sessions;
    private final SessionImplementor second;
    private final Connection connection;
    private final Map<EarlierEntity, StoredEntity> found = new LinkedHashMap<>();

    record Request(EarlierEntity entity, LockMode lock, List<StoredCollection> collections) {}

    private record Wanted(StoredCollection original, Restriction restriction, Object owner, StoredEntity result) {}

    private interface Work<T> {
        T run(SessionImplementor second, Connection connection) throws SQLException;
    }

    private SecondSession(
            LockedSession owner, LockedSessions sessions, SessionImplementor second, Connection connection) {
        this.owner = owner;
        this.sessions = sessions;
        this.second = second;
        this.connection = connection;
    }

    /**
     * Reads the entities of one type together, and omits those that cannot be read now.
     *
     * @param connected the session whose connection is used
     */
    static Map<EarlierEntity, StoredEntity> read(
            List<Request> requests, LockedSession owner, SessionImplementor connected, LockedSessions sessions) {
        // Locking reads come first, so that no plain one has loaded their entities.
        Map<Object, List<Request>> batches = new LinkedHashMap<>();
        requests.stream()
                .filter(each -> each.lock() != LockMode.NONE)
                .forEach(each -> batches.put(each.entity(), List.of(each)));
        requests.stream().filter(each -> each.lock() == LockMode.NONE).forEach(each -> batches.computeIfAbsent(
                        each.entity().persister(), any -> new ArrayList<>())
                .add(each));
        return use(owner.session(), connected, (second, connection) -> {
            SecondSession reader = new SecondSession(owner, sessions, second, connection);
            for (List<Request> batch : batches.values()) {
                reader.tryToRead(batch);
            }
            return reader.found;
        });
    }

    /** Runs a select again, and returns the elements that it finds for each collection. Empty for one that it no longer fetches. */
    static List<Optional<List<StoredCollection.Element>>> repeat(
            Select select, List<StoredCollection> collections, SessionImplementor session) {
        return use(session, session, (second, connection) -> {
            select.runIn(second);
            return collections.stream()
                    .map(each -> Optional.<PersistentCollection<?>>ofNullable(second.getPersistenceContextInternal()
                                    .getCollection(new CollectionKey(each.persister(), each.key())))
                            .filter(PersistentCollection::wasInitialized)
                            .map(stored -> StoredCollection.elements(stored, Restriction.NONE)))
                    .toList();
        });
    }

    /** Leaves an idle session without a connection. */
    private static <T> T use(SessionImplementor session, SessionImplementor connected, Work<T> work) {
        var logical = connected.getJdbcCoordinator().getLogicalConnection();
        boolean keepsConnection = logical.isPhysicallyConnected() || connected.isTransactionInProgress();
        try {
            return connected.doReturningWork(connection -> {
                try (SessionImplementor second = open(session, connection)) {
                    return work.run(second, connection);
                }
            });
        } finally {
            if (!keepsConnection) {
                logical.manualDisconnect();
            }
        }
    }

    private static SessionImplementor open(SessionImplementor session, Connection connection) {
        SessionImplementor second = (SessionImplementor) ((SessionFactory) session.getFactory())
                .withOptions()
                .connection(connection)
                .tenantIdentifier(session.getTenantIdentifierValue())
                .autoJoinTransactions(false)
                .openSession();
        second.setCacheMode(CacheMode.IGNORE);
        var filters = second.getLoadQueryInfluencers();
        List.copyOf(filters.getEnabledFilterNames()).forEach(filters::disableFilter);
        for (String name : session.getLoadQueryInfluencers().getEnabledFilterNames()) {
            var original = (FilterImpl) session.getEnabledFilter(name);
            var filter = filters.enableFilter(name);
            original.getParameters().forEach((parameter, value) -> {
                var unused = value instanceof Collection<?> values
                        ? filter.setParameterList(parameter, values)
                        : filter.setParameter(parameter, value);
            });
        }
        return second;
    }

    /** Any other failure reaches the application. After a deadlock, for example, MySQL has rolled its transaction back. */
    private void tryToRead(List<Request> batch) throws SQLException {
        String name = batch.get(0).entity().persister().getEntityName();
        boolean mayLackTable = sessions.mayLackTable(name);
        // On PostgreSQL, an error would abort the transaction. A joined statement outside a local one cannot have a
        // savepoint.
        boolean mayAbort = mayLackTable && DatabaseProduct.of(connection) == DatabaseProduct.POSTGRESQL;
        if (mayAbort && connection.getAutoCommit() && DeferredCommit.joining().isPresent()) {
            return;
        }
        Savepoint before = null;
        try {
            before = mayAbort && !connection.getAutoCommit() ? connection.setSavepoint() : null;
            read(batch);
            sessions.hasTable(name);
        } catch (RuntimeException | SQLException e) {
            String state = stateOf(e);
            if (!BUSY.matcher(state).matches() && !(mayLackTable && state.startsWith("42"))) {
                throw e;
            }
            if (before != null) {
                connection.rollback(before);
            }
            second.clear();
        }
        if (before != null) {
            connection.releaseSavepoint(before);
        }
    }

    /** PostgreSQL's driver adds the error that has aborted the transaction as a cause, so the outermost state counts. */
    private static String stateOf(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof SQLException error) {
                return String.valueOf(error.getSQLState());
            }
        }
        return "";
    }

    private void read(List<Request> batch) {
        List<?> copies = load(batch);
        Map<CollectionPersister, List<Wanted>> byRole = new LinkedHashMap<>();
        Map<EarlierEntity, StoredEntity> read = new LinkedHashMap<>();
        for (int i = 0; i < batch.size(); i++) {
            Object copy = Hibernate.unproxy(copies.get(i));
            EarlierEntity entity = batch.get(i).entity();
            StoredEntity stored = copy == null ? hidden(entity) : stateOf(entity, copy);
            read.put(entity, stored);
            for (StoredCollection each : batch.get(i).collections()) {
                if (copy != null && owner.origins().hasCurrentFilters(each)) {
                    byRole.computeIfAbsent(each.persister(), any -> new ArrayList<>())
                            .add(new Wanted(each, entity.restrictionOf(each), copy, stored));
                }
            }
        }
        byRole.values().forEach(this::readCollections);
        found.putAll(read);
    }

    /** Loads collections of one role in batches. One that a join has filled is used, unless it is a bag, in which a join can repeat the elements. */
    private void readCollections(List<Wanted> wanted) {
        var context = second.getPersistenceContextInternal();
        second.setFetchBatchSize(wanted.size() > 1 ? BATCH_SIZE : -1);
        List<Object> stored = new ArrayList<>();
        for (Wanted each : wanted) {
            CollectionKey key = new CollectionKey(
                    each.original().persister(), each.original().key());
            PersistentCollection<?> present = context.getCollection(key);
            if (present != null && (!present.wasInitialized() || present instanceof PersistentBag)) {
                context.removeCollectionByKey(key);
            }
            stored.add(each.original().type().getCollection(key.getKey(), second, each.owner(), false));
        }
        for (int i = 0; i < wanted.size(); i++) {
            Wanted each = wanted.get(i);
            Hibernate.initialize(stored.get(i));
            each.result()
                    .collections()
                    .put(each.original().role(), StoredCollection.elements(stored.get(i), each.restriction()));
        }
        second.setFetchBatchSize(-1);
    }

    @SuppressWarnings({"deprecation", "removal"}) // Hibernate 6.6 lacks findMultiple
    private List<?> load(List<Request> batch) {
        EntityPersister persister = batch.get(0).entity().persister();
        // An entity can be its own identifier, which the loader would fill.
        List<Object> ids = batch.stream()
                .map(each -> persister
                        .getIdentifierType()
                        .deepCopy(each.entity().entry().getId(), second.getFactory()))
                .toList();
        if (batch.get(0).lock() != LockMode.NONE) {
            return Collections.singletonList(
                    loadWithLock(persister, ids.get(0), batch.get(0).lock()));
        }
        if (ids.size() == 1) { // has a prepared plan
            return Collections.singletonList(second.internalLoad(persister.getEntityName(), ids.get(0), true, true));
        }
        return ((Session) second)
                .byMultipleIds(persister.getEntityName())
                .with(CacheMode.IGNORE)
                .enableSessionCheck(true)
                .multiLoad(ids);
    }

    /** The empty graph prevents joins, whose rows would be locked too. */
    private @Nullable Object loadWithLock(EntityPersister persister, Object id, LockMode lock) {
        var graph = second.getLoadQueryInfluencers().getEffectiveEntityGraph();
        graph.applyGraph(
                (RootGraphImplementor<?>) ((EntityManager) second).createEntityGraph(persister.getMappedClass()),
                GraphSemantic.FETCH);
        try {
            return persister.load(id, null, lock, second);
        } finally {
            graph.clear();
        }
    }

    /** A reference is also null if a restriction hides its target. Its column then still has the key, which a write must not erase. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable Object keepHidden(Type type, @Nullable Object loaded, @Nullable Object stored) {
        if (loaded == null || loaded == UNFETCHED_PROPERTY || stored == UNFETCHED_PROPERTY) {
            return stored;
        }
        if (type instanceof ManyToOneType reference && stored == null) {
            Object id = new ValueComparison(second.getFactory()).idOf(loaded);
            return id != null && second.internalLoad(reference.getAssociatedEntityName(), id, true, true) == null
                    ? loaded
                    : null;
        }
        if (type instanceof ComponentType component
                && stored != null
                && stored.getClass().isInstance(loaded)) {
            Object[] before = component.getPropertyValues(loaded);
            @Nullable Object[] parts = component.getPropertyValues(stored);
            boolean hasHidden = false;
            for (int i = 0; i < parts.length; i++) {
                Object part = keepHidden(component.getSubtypes()[i], before[i], parts[i]);
                hasHidden |= part != parts[i];
                parts[i] = part;
            }
            return hasHidden ? component.replacePropertyValues(stored, parts, second) : stored;
        }
        return stored;
    }

    /** A restriction can hide a row, but not from Hibernate's snapshot. That has only basic attributes. */
    private StoredEntity hidden(EarlierEntity original) {
        EntityPersister persister = original.persister();
        Object[] row = persister.getDatabaseSnapshot(original.entry().getId(), second);
        for (int i = 0; row != null && i < row.length; i++) {
            if (!(persister.getPropertyTypes()[i] instanceof BasicType)
                    || !persister.getPropertyUpdateability()[i]) {
                row[i] = UNFETCHED_PROPERTY;
            }
        }
        return new StoredEntity(row, true, false, Map.of());
    }

    /** Hibernate's snapshot has the key of a reference, whether or not its target is hidden. */
    private boolean hasKey(EarlierEntity original, int reference) {
        Object[] row = original.persister().getDatabaseSnapshot(original.entry().getId(), second);
        return row != null && row[reference] != null;
    }

    private StoredEntity stateOf(EarlierEntity original, Object copy) {
        EntityPersister persister = original.persister();
        Type[] types = persister.getPropertyTypes();
        Object[] row = second.getPersistenceContextInternal()
                .getEntry(copy)
                .getLoadedState()
                .clone();
        Object[] current = persister.getValues(copy);
        ValueComparison values = new ValueComparison(second.getFactory());
        boolean isChanged = IntStream.range(0, row.length)
                .anyMatch(i ->
                        row[i] != UNFETCHED_PROPERTY && !values.same(types[i], row[i], current[i], Tolerance.STORED));
        Object[] loaded = original.loadedState();
        for (int i = 0; i < row.length; i++) {
            if (row[i] == UNFETCHED_PROPERTY && loaded[i] != UNFETCHED_PROPERTY && !types[i].isCollectionType()) {
                row[i] = ((LazyPropertyInitializer) persister)
                        .initializeLazyProperty(persister.getPropertyNames()[i], copy, second);
            }
            Object kept = keepHidden(types[i], loaded[i], row[i]);
            if (kept != null && (row[i] != null || hasKey(original, i))) {
                row[i] = kept;
            }
        }
        return new StoredEntity(row, false, isChanged, new HashMap<>());
    }
}
