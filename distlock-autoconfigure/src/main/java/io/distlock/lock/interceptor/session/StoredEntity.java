package io.distlock.lock.interceptor.session;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the database has for an entity. The values belong to a {@link SecondSession}.
 *
 * @param row the attributes, or null if the row no longer exists
 * @param isHidden whether a restriction or filter hides the row from a load by ID, or it no longer exists
 * @param isChangedByCallback whether a {@code @PostLoad} method has changed a persistent attribute
 * @param collections the elements by role, for the collections that could be read as they were filled
 */
@SuppressWarnings("ArrayRecordComponent")
record StoredEntity(
        Object @Nullable [] row,
        boolean isHidden,
        boolean isChangedByCallback,
        Map<String, List<StoredCollection.Element>> collections) {}
