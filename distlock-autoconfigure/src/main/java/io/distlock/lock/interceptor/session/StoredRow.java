package io.distlock.lock.interceptor.session;

import static org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer.UNFETCHED_PROPERTY;

import io.distlock.lock.interceptor.session.ValueComparison.Tolerance;
import java.time.temporal.Temporal;
import java.util.Arrays;
import java.util.Date;
import java.util.stream.IntStream;
import org.hibernate.LockMode;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.BasicType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.EmbeddedComponentType;
import org.hibernate.type.OneToOneType;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/** The attributes of an entity other than its collections: what the session has written, and how they differ from the database. Confined to one thread. */
final class StoredRow {

    private final EarlierEntity owner;
    private final EntityEntry entry;
    private final EntityPersister persister;

    /** Whether the loaded state is what this session wrote, which the database may have rounded or padded. */
    private boolean hasOwnValues;

    /** Whether this session has inserted the row or changed a reference in it, which decides on the collections that contain it. */
    private boolean hasOwnReferences;

    /** Whether this session has inserted the row, and has not adopted the defaults of its columns since. */
    private boolean isInserted;

    private boolean isStale;
    private boolean isBehind;
    private boolean isHidden;
    private boolean isLoadRepeatable;

    /** Its copy in another session, whose writes are no changes of a rival. */
    private @Nullable EntityEntry mergedInto;

    StoredRow(EarlierEntity owner) {
        this.owner = owner;
        this.entry = owner.entry();
        this.persister = entry.getPersister();
    }

    void loaded() {
        isStale = false;
        isBehind = false;
        isHidden = false;
    }

    /** @param dirty the attributes that a flush writes, or null after an insert */
    void written(int @Nullable [] dirty) {
        isInserted |= isUnflushedInsert();
        hasOwnReferences |= isUnflushedInsert();
        for (int i = 0; dirty != null && i < dirty.length; i++) {
            hasOwnReferences |= refers(persister.getPropertyTypes()[dirty[i]]);
        }
        hasOwnValues = true;
    }

    boolean hasOwnValues() {
        return hasOwnValues || isUnflushedInsert();
    }

    /** Whether the application has decided on the collections that contain it, and so maintains them itself. */
    boolean isOwnElement() {
        return hasOwnReferences || isUnflushedInsert() || entry.getStatus().isDeletedOrGone();
    }

    /** Whether a write would overwrite a change that the last comparison has found. */
    boolean isStale() {
        return isStale;
    }

    /** Whether the last comparison has found a change that it did not adopt. */
    boolean isBehind() {
        return isBehind;
    }

    /** Whether a new session did not find it at the last comparison. */
    boolean isHidden() {
        return isHidden;
    }

    /** A callback that converts an attribute in place cannot run again on a converted one. */
    boolean isLoadRepeatable() {
        return isLoadRepeatable;
    }

    boolean wasMerged() {
        return mergedInto != null;
    }

    /** Whether it can differ from the database. Without a version, the loaded state can serve as one, and must then stay. */
    boolean isSuspect() {
        return !persister.optimisticLockStyle().isAllOrDirty()
                && (!isWrittenCompletely()
                        || IntStream.range(0, persister.getPropertyTypes().length)
                                .anyMatch(this::isOnlyRead));
    }

    /** Whether this transaction has written all the columns that it can write, which have been locked since. */
    boolean isWrittenCompletely() {
        return entry.getLockMode() == LockMode.WRITE
                && !persister.getMappedClass().isAnnotationPresent(DynamicUpdate.class)
                && persister.getPropertySpaces().length == 1;
    }

    /**
     * Notes whether the row has changed. A read adopts those changes where the application has made none. The version stays, because the
     * application may rely on it for values that it has read before the lock.
     *
     * @param flushed the values that the running flush is about to write, or null for a read
     * @return whether it has adopted a change
     */
    boolean compare(StoredEntity stored, Object @Nullable [] flushed, SessionImplementor session) {
        Object[] row = stored.row();
        isStale = false;
        isBehind = false;
        isHidden = stored.isHidden();
        isLoadRepeatable = !stored.isChangedByCallback();
        hasOwnReferences &= row != null;
        if (row == null || !isSuspect()) {
            return false;
        }
        ValueComparison values = new ValueComparison(session.getFactory());
        Type[] types = persister.getPropertyTypes();
        @Nullable Object[] loaded = owner.loadedState();
        @Nullable Object[] current = flushed == null ? persister.getValues(owner.entity()) : flushed;
        boolean[] isPending = new boolean[row.length];
        boolean hasPending = false;
        for (int i = 0; i < row.length; i++) {
            isPending[i] = isCompared(i, loaded, row) && !values.same(types[i], loaded[i], current[i], Tolerance.NONE);
            hasPending |= isPending[i];
        }
        isLoadRepeatable |= !hasPending;
        Tolerance tolerance = hasOwnValues() ? Tolerance.WRITTEN : Tolerance.STORED;
        boolean isWritten = isWrittenCompletely();
        boolean hasAdopted = false;
        for (int i = 0; i < row.length; i++) {
            if (!isCompared(i, loaded, row)
                    || (isWritten && !isOnlyRead(i))
                    || values.same(types[i], loaded[i], row[i], tolerance)) {
                continue;
            }
            // A generated value cannot be told from that of a rival. Adopting it at the flush overwrites neither.
            boolean adopts = flushed == null
                    ? isLoadRepeatable
                    : mayHaveDefault(i, loaded[i]) || (hasOwnValues && isTime(row[i]));
            if (adopts && !isPending[i] && !isVersion(i)) {
                owner.replaced(types[i], current[i], session);
                current[i] = owner.transfer(types[i], row[i], current[i], session);
                persister.setValue(owner.entity(), i, current[i]);
                loaded[i] = types[i].deepCopy(current[i], session.getFactory());
                hasOwnReferences &= !refers(types[i]);
                hasAdopted = true;
            } else {
                isBehind = true;
                isStale |= isOverwritten(i, loaded[i]);
            }
        }
        isInserted &= hasPending || isStale || isWritten;
        return hasAdopted;
    }

    /** Records a merge into another session. Returns whether that has loaded a state which this one has neither read nor merged before. */
    boolean mergeOverwrites(EntityEntry target, SessionImplementor session) {
        EntityEntry before = mergedInto;
        mergedInto = target;
        Object[] row = target.getLoadedState();
        Object[] loaded = entry.getLoadedState();
        if (row == null || loaded == null) {
            return false;
        }
        Object[] merged = before == null || before.getLoadedState() == null ? loaded : before.getLoadedState();
        ValueComparison values = new ValueComparison(session.getFactory());
        Type[] types = persister.getPropertyTypes();
        return IntStream.range(0, row.length)
                .filter(i -> isCompared(i, loaded, row) && isOverwritten(i, loaded[i]))
                .filter(i -> !((hasOwnValues || before != null) && isTime(row[i])))
                .anyMatch(i -> !values.same(types[i], loaded[i], row[i], Tolerance.WRITTEN)
                        && !values.same(types[i], merged[i], row[i], Tolerance.WRITTEN));
    }

    /** An insert with a generated identity precedes the flush. Each update is {@link #written} before it sets this lock mode. */
    private boolean isUnflushedInsert() {
        return !hasOwnValues && entry.getLockMode() == LockMode.WRITE;
    }

    /** Hibernate adds attributes of its own for composite identifiers and unidirectional collections. */
    private boolean isCompared(int attribute, @Nullable Object[] loaded, Object[] row) {
        return loaded[attribute] != UNFETCHED_PROPERTY
                && row[attribute] != UNFETCHED_PROPERTY
                && !(persister.getPropertyTypes()[attribute] instanceof EmbeddedComponentType)
                && !persister.getPropertyNames()[attribute].endsWith("Backref");
    }

    /** A formula, or a column that no update writes. */
    private boolean isOnlyRead(int attribute) {
        return !persister.getPropertyUpdateability()[attribute]
                && persister.getPropertyTypes()[attribute] instanceof BasicType;
    }

    private boolean isVersion(int attribute) {
        return persister.isVersioned()
                && persister.getVersionMapping().getVersionAttribute().getStateArrayPosition() == attribute;
    }

    /** Whether a write would overwrite another value of this attribute, which is not the default of its column. */
    private boolean isOverwritten(int attribute, @Nullable Object loaded) {
        return persister.getPropertyUpdateability()[attribute]
                && !(persister.getPropertyTypes()[attribute] instanceof OneToOneType)
                && !mayHaveDefault(attribute, loaded);
    }

    /** Whether an insert of this session can have left the column out. */
    private boolean mayHaveDefault(int attribute, @Nullable Object written) {
        return (isInserted || isUnflushedInsert())
                && (!persister.getPropertyInsertability()[attribute]
                        || (written == null && persister.getMappedClass().isAnnotationPresent(DynamicInsert.class)));
    }

    /** A trigger or {@code ON UPDATE} can set the time of a change. */
    private static boolean isTime(@Nullable Object value) {
        return value instanceof Temporal || value instanceof Date;
    }

    private static boolean refers(Type type) {
        return type.isEntityType()
                || (type instanceof ComponentType component
                        && Arrays.stream(component.getSubtypes()).anyMatch(StoredRow::refers));
    }
}
