package io.distlock.sameness;

import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.LockMode;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Applies the documented effects of locks to a request that runs without them. There are no others than those of {@link Effect}, so a
 * request that has none of them runs undisturbed. Confined to one thread.
 */
final class Prediction implements Observer {

    enum Effect {
        /** An earlier entity that locked code reads, gets as an argument, or reaches from those, has what a new session would read. */
        REFRESH,
        /** Writing any other earlier entity under the lock fails if its row has changed. */
        STALE_WRITE,
        /** Such a write does not overwrite the default of a column that the session's own insert left out. */
        KEPT_DEFAULT,
        /** A lock that lasts until the commit is refused in a {@code REPEATABLE READ} transaction of MySQL that has used a table. */
        INSIDE_SNAPSHOT
    }

    private static final class Held {

        final List<Object> arguments;
        final List<Object> earlier;
        final Set<Object> unchecked = identitySet();
        boolean awaitsAdvisoryLock;

        Held(Form form, List<Object> arguments, List<Object> earlier, boolean isInTransaction) {
            this.arguments = arguments;
            this.earlier = earlier;
            this.unchecked.addAll(earlier);
            this.awaitsAdvisoryLock = !isInTransaction && form.coversLaterTransactions();
        }
    }

    /** The attributes that a bulk update, a native query and a column default make differ from the row. */
    private static final List<String> DIVERGING = List.of("amount", "score", "tier");

    private static final TransactionSynchronization HAS_USED_TABLE = new TransactionSynchronization() {};

    final Set<Effect> effects = EnumSet.noneOf(Effect.class);

    private final Model model;
    private final EntityManagerFactory factory;
    private final JdbcTemplate jdbc;
    private final boolean hasSnapshots;

    /** The latest comes first. */
    private final Deque<Held> held = new ArrayDeque<>();

    Prediction(Model model, EntityManagerFactory factory, JdbcTemplate jdbc, boolean hasSnapshots) {
        this.model = model;
        this.factory = factory;
        this.jdbc = jdbc;
        this.hasSnapshots = hasSnapshots;
    }

    @Override
    public void locked(Form form, List<Object> arguments, Runnable call) {
        boolean isInTransaction = TransactionSynchronizationManager.isActualTransactionActive();
        boolean isKept = isInTransaction && form.lastsUntilCommit();
        if (hasSnapshots && isKept && hasUsedTable()) {
            effects.add(Effect.INSIDE_SNAPSHOT);
            throw new IllegalStateException(Outcome.INSIDE_SNAPSHOT);
        }
        Held lock = new Held(form, arguments, entities(), isInTransaction);
        held.push(lock);
        if (isKept) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    held.remove(lock);
                }
            });
        }
        refreshArguments(form.isHandle() ? lock.earlier : arguments);
        try {
            call.run();
        } finally {
            if (!isKept) {
                held.remove(lock);
            }
        }
    }

    /** Until the database's advisory lock is taken, a former holder can commit, so what was refreshed before counts as earlier again. */
    @Override
    public void transactionBegun() {
        List<Object> arguments = new ArrayList<>();
        for (Held lock : held) {
            if (lock.awaitsAdvisoryLock) {
                lock.awaitsAdvisoryLock = false;
                lock.unchecked.addAll(lock.earlier);
                arguments.addAll(lock.arguments);
            }
        }
        refreshArguments(arguments);
    }

    @Override
    public void read(Iterable<?> entities) {
        Set<Object> reached = identitySet();
        entities.forEach(entity -> reach(entity, reached));
        reached.stream().filter(this::isUnchecked).forEach(this::refresh);
    }

    @Override
    public void writes(Object entity) {
        EntityEntry entry = entry(entity);
        if (entry != null && isUnchecked(entity) && !isWrittenCompletely(entity, entry)) {
            Map<String, Object> row = row(entity, entry);
            if (!row.isEmpty() && !Objects.equals(row.get("amount"), entry.getLoadedValue("amount"))) {
                effects.add(Effect.STALE_WRITE);
                throw new OptimisticLockException();
            }
            if (row.get("tier") != null && Fields.find(entity, "tier") == null) {
                effects.add(Effect.KEPT_DEFAULT);
                adopt(entity, entry, "tier", row);
            }
            checked(entity);
        }
    }

    @Override
    public void usesTable() {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(HAS_USED_TABLE);
        }
    }

    private static boolean hasUsedTable() {
        return TransactionSynchronizationManager.getSynchronizations().contains(HAS_USED_TABLE);
    }

    /** A refresh inside the transaction could take its snapshot before the application does. */
    private void refreshArguments(List<Object> arguments) {
        if (!hasSnapshots || !TransactionSynchronizationManager.isActualTransactionActive()) {
            read(arguments);
        }
    }

    private boolean isUnchecked(Object entity) {
        return !held.isEmpty() && held.getFirst().unchecked.contains(entity);
    }

    /** No rival can have changed such a row, so it is not read again. */
    private boolean isWrittenCompletely(Object entity, EntityEntry entry) {
        return entry.getLockMode() == LockMode.WRITE
                && entry.getPersister().getPropertySpaces().length == 1
                && !(Fields.has(entity, "lines") && model.has(Model.Trait.DYNAMIC_UPDATE));
    }

    private void checked(Object entity) {
        held.forEach(lock -> lock.unchecked.remove(entity));
    }

    private static void reach(@Nullable Object reference, Set<Object> reached) {
        if (reference == null || !Hibernate.isInitialized(reference)) {
            return;
        }
        Object entity = Hibernate.unproxy(reference);
        if (reached.add(entity)) {
            reach(Fields.find(entity, "owner"), reached);
            Object lines = Fields.find(entity, "lines");
            if (lines != null && Hibernate.isInitialized(lines)) {
                Fields.elements(lines).forEach(line -> reach(line, reached));
            }
        }
    }

    /** A pending change stays. If the row has changed in the same attribute, so does the entity's conflict with it. */
    private void refresh(Object entity) {
        EntityEntry entry = entry(entity);
        if (entry == null || entry.getStatus().isDeletedOrGone()) {
            return;
        }
        if (isWrittenCompletely(entity, entry)) {
            checked(entity);
            return;
        }
        if (entry.isExistsInDatabase()) {
            usesTable(); // without the lock, the session would have answered a load by ID
        }
        Map<String, Object> row = row(entity, entry);
        boolean hasConflict = false;
        for (String name : DIVERGING) {
            if (!row.containsKey(name) || Objects.equals(row.get(name), entry.getLoadedValue(name))) {
                continue;
            }
            if (Objects.equals(Fields.find(entity, name), entry.getLoadedValue(name))) {
                effects.add(Effect.REFRESH);
                adopt(entity, entry, name, row);
            } else {
                hasConflict = true;
            }
        }
        if (!hasConflict) {
            checked(entity);
        }
    }

    private static void adopt(Object entity, EntityEntry entry, String name, Map<String, Object> row) {
        Fields.set(entity, name, row.get(name));
        entry.getLoadedState()[List.of(entry.getPersister().getPropertyNames()).indexOf(name)] = row.get(name);
    }

    private Map<String, Object> row(Object entity, EntityEntry entry) {
        if (!Fields.has(entity, "amount")) {
            return Map.of();
        }
        String query = "SELECT * FROM %s WHERE id = ?".formatted(Fields.has(entity, "lines") ? "orders#" : "line#");
        return jdbc.queryForList(model.named(query), entry.getId()).stream()
                .findFirst()
                .orElse(Map.of());
    }

    private List<Object> entities() {
        PersistenceContext session = session();
        return session == null
                ? List.of()
                : Stream.of(session.reentrantSafeEntityEntries())
                        .map(Map.Entry::getKey)
                        .toList();
    }

    private @Nullable EntityEntry entry(Object entity) {
        PersistenceContext session = session();
        return session == null ? null : session.getEntry(entity);
    }

    private @Nullable PersistenceContext session() {
        return TransactionSynchronizationManager.getResource(factory) instanceof EntityManagerHolder holder
                ? holder.getEntityManager().unwrap(SessionImplementor.class).getPersistenceContextInternal()
                : null;
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }
}
