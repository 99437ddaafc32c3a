package io.distlock.lock.interceptor.session;

import java.util.List;
import org.hibernate.Hibernate;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.jspecify.annotations.Nullable;

/**
 * Which elements a query has admitted to a collection that it fetched. Immutable.
 *
 * @param isKnown false if the query had a condition, whose excluded rows cannot be told from new ones
 * @param required the paths from an element along which the query had inner joins, so that none of them is null
 * @param query the SQL and parameters of a query with a condition, if it can be run again
 */
record Restriction(boolean isKnown, List<List<AttributeMapping>> required, @Nullable Object query) {

    static final Restriction NONE = new Restriction(true, List.of(), null);
    static final Restriction UNKNOWN = new Restriction(false, List.of(), null);

    /** Can load the entities on the required paths. */
    boolean admits(@Nullable Object element) {
        return isKnown && required.stream().allMatch(path -> follow(path, element) != null);
    }

    private static @Nullable Object follow(List<AttributeMapping> path, @Nullable Object element) {
        Object value = element;
        for (AttributeMapping attribute : path) {
            Object owner = Hibernate.unproxy(value);
            if (!attribute.getDeclaringType().getJavaType().getJavaTypeClass().isInstance(owner)) {
                return null;
            }
            value = attribute.getValue(owner);
        }
        return value;
    }
}
