package io.distlock.lock.interceptor.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.metamodel.mapping.EntityMappingType;
import org.hibernate.metamodel.mapping.PluralAttributeMapping;
import org.hibernate.metamodel.mapping.SoftDeleteMapping;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.spi.NavigablePath;
import org.hibernate.sql.ast.SqlAstJoinType;
import org.hibernate.sql.ast.spi.AbstractSqlAstWalker;
import org.hibernate.sql.ast.tree.expression.ColumnReference;
import org.hibernate.sql.ast.tree.expression.SqlSelectionExpression;
import org.hibernate.sql.ast.tree.from.TableGroup;
import org.hibernate.sql.ast.tree.from.TableGroupJoin;
import org.hibernate.sql.ast.tree.from.TableGroupJoinProducer;
import org.hibernate.sql.ast.tree.predicate.Predicate;
import org.hibernate.sql.ast.tree.select.QuerySpec;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.sql.results.graph.Fetch;
import org.hibernate.sql.results.graph.FetchParent;
import org.jspecify.annotations.Nullable;

/**
 * What a select fetches with joins, according to Hibernate's syntax tree. Immutable.
 *
 * @param depth the longest chain of joins
 * @param filled the collections that it fills
 * @param restricted those of them that can lack rows on purpose
 */
record Fetches(int depth, Set<CollectionPersister> filled, Map<CollectionPersister, Restriction> restricted) {

    static final Fetches NONE = new Fetches(0, Set.of(), Map.of());

    /** The application's query must not fail for a tree that this class does not understand. */
    static Fetches of(SelectStatement statement, SessionFactoryImplementor factory) {
        try {
            return of(statement);
        } catch (RuntimeException e) {
            return unknown(factory);
        }
    }

    /** For a select that can fill any collection with any of its rows, such as a native query with a fetch join. */
    static Fetches unknown(SessionFactoryImplementor factory) {
        Map<CollectionPersister, Restriction> restricted = new HashMap<>();
        factory.getMappingMetamodel().forEachCollectionDescriptor(each -> restricted.put(each, Restriction.UNKNOWN));
        return new Fetches(Integer.MAX_VALUE, Set.of(), restricted);
    }

    private static Fetches of(SelectStatement statement) {
        Set<NavigablePath> fetched = new HashSet<>();
        statement.getDomainResultDescriptors().forEach(result -> addFetched(result, fetched));
        Set<CollectionPersister> filled = new HashSet<>();
        Map<CollectionPersister, Restriction> restricted = new HashMap<>();
        List<QuerySpec> queries = new ArrayList<>();
        statement.getQueryPart().visitQuerySpecs(queries::add);
        int depth = 0;
        for (QuerySpec query : queries) {
            List<TableGroupJoin> joins = new ArrayList<>();
            for (TableGroup root : query.getFromClause().getRoots()) {
                depth = Math.max(depth, addJoins(root, joins));
                if (root.getModelPart() instanceof PluralAttributeMapping loaded) {
                    filled.add(loaded.getCollectionDescriptor());
                }
            }
            for (TableGroupJoin join : joins) {
                TableGroup group = join.getJoinedGroup();
                // An entity graph can fill a collection from a plain join.
                if (group.getModelPart() instanceof PluralAttributeMapping collection
                        && (group.isFetched() || fetched.contains(group.getNavigablePath()))) {
                    filled.add(collection.getCollectionDescriptor());
                    Restriction restriction = restrictionOf(join, collection, query, joins);
                    if (!restriction.equals(Restriction.NONE)) {
                        restricted.merge(
                                collection.getCollectionDescriptor(), restriction, (a, b) -> Restriction.UNKNOWN);
                    }
                }
            }
        }
        return depth == 0 && filled.isEmpty() ? NONE : new Fetches(depth, filled, restricted);
    }

    /** Returns the fetches of one execution. */
    Fetches by(Object query) {
        Map<CollectionPersister, Restriction> executed = new HashMap<>(restricted);
        executed.replaceAll((collection, each) -> each.isKnown() ? each : new Restriction(false, List.of(), query));
        return new Fetches(depth, filled, executed);
    }

    private static void addFetched(Object result, Set<NavigablePath> fetched) {
        if (result instanceof FetchParent parent) {
            for (Fetch fetch : parent.getFetches()) {
                if (fetch.hasTableGroup()) {
                    fetched.add(fetch.getNavigablePath());
                    addFetched(fetch, fetched);
                }
            }
        }
    }

    /** Returns the depth. A group that is not initialized is not in the SQL. */
    private static int addJoins(TableGroup group, List<TableGroupJoin> all) {
        int depth = 0;
        for (List<TableGroupJoin> joins : List.of(group.getNestedTableGroupJoins(), group.getTableGroupJoins())) {
            for (TableGroupJoin join : joins) {
                if (join.getJoinedGroup().isInitialized()) {
                    all.add(join);
                    depth = Math.max(depth, 1 + addJoins(join.getJoinedGroup(), all));
                }
            }
        }
        return depth;
    }

    private static Restriction restrictionOf(
            TableGroupJoin join, PluralAttributeMapping collection, QuerySpec query, List<TableGroupJoin> joins) {
        List<TableGroupJoin> own = new ArrayList<>(List.of(join));
        addJoins(join.getJoinedGroup(), own);
        Columns conditions =
                new Columns().in(query.getWhereClauseRestrictions()).in(query.getHavingClauseRestrictions());
        joins.stream().filter(other -> !own.contains(other)).forEach(other -> conditions.in(other.getPredicate()));
        List<List<AttributeMapping>> required = new ArrayList<>();
        return conditions.isComplete
                        && Collections.disjoint(conditions.aliases, aliasesOf(own))
                        && joinsByKey(join, collection)
                        && addRequired(join.getJoinedGroup(), List.of(), required)
                ? new Restriction(true, required, null)
                : Restriction.UNKNOWN;
    }

    private static Set<String> aliasesOf(List<TableGroupJoin> joins) {
        Set<String> aliases = new HashSet<>();
        for (TableGroupJoin join : joins) {
            TableGroup group = join.getJoinedGroup();
            if (!group.isVirtual()) {
                aliases.add(group.getPrimaryTableReference().getIdentificationVariable());
                group.getTableReferenceJoins()
                        .forEach(table ->
                                aliases.add(table.getJoinedTableReference().getIdentificationVariable()));
            }
        }
        return aliases;
    }

    /** The conditions of the mapping and of filters are fragments of SQL, which have no columns in the tree. */
    private static boolean joinsByKey(TableGroupJoin join, PluralAttributeMapping collection) {
        Columns used = new Columns().in(join.getPredicate());
        var key = collection.getKeyDescriptor();
        for (var side : List.of(key.getKeyPart(), key.getTargetPart())) {
            side.forEachSelectable((index, column) -> used.names.remove(column.getSelectionExpression()));
        }
        SoftDeleteMapping deleted = collection.getSoftDeleteMapping() == null
                        && collection.getElementDescriptor().getPartMappingType() instanceof EntityMappingType element
                ? element.getSoftDeleteMapping()
                : collection.getSoftDeleteMapping();
        if (deleted != null) {
            used.names.remove(deleted.getColumnName());
        }
        return used.isComplete && used.names.isEmpty();
    }

    /** Returns false if a join below the group removes rows for another reason than a missing reference. */
    private static boolean addRequired(
            TableGroup group, @Nullable List<AttributeMapping> path, List<List<AttributeMapping>> required) {
        List<TableGroupJoin> joins = new ArrayList<>(group.getNestedTableGroupJoins());
        joins.addAll(group.getTableGroupJoins());
        for (TableGroupJoin join : joins) {
            TableGroup joined = join.getJoinedGroup();
            if (!joined.isInitialized()) {
                continue;
            }
            List<AttributeMapping> longer = path; // the elements of a join table have a group of their own
            if (joined.getModelPart() instanceof AttributeMapping attribute) {
                longer = path == null || attribute instanceof PluralAttributeMapping
                        ? null
                        : Stream.concat(path.stream(), Stream.of(attribute)).toList();
                if (join.getJoinType() != SqlAstJoinType.LEFT && !joined.isVirtual()) {
                    if (longer == null
                            || !(attribute instanceof TableGroupJoinProducer reference)
                            || !reference.isSimpleJoinPredicate(join.getPredicate())) {
                        return false;
                    }
                    required.add(longer);
                }
            }
            if (!addRequired(joined, longer, required)) {
                return false;
            }
        }
        return true;
    }

    /** Collects the columns of predicates. */
    private static final class Columns extends AbstractSqlAstWalker {

        final Set<@Nullable String> aliases = new HashSet<>();
        final Set<String> names = new HashSet<>();
        boolean isComplete = true;

        Columns in(@Nullable Predicate predicate) {
            try {
                if (predicate != null) {
                    predicate.accept(this);
                }
            } catch (RuntimeException e) { // some nodes accept only the walker that writes SQL
                isComplete = false;
            }
            return this;
        }

        @Override
        public void visitColumnReference(ColumnReference column) {
            aliases.add(column.getQualifier());
            names.add(column.getColumnExpression());
        }

        /** The inherited method never returns. */
        @Override
        public void visitSqlSelectionExpression(SqlSelectionExpression expression) {
            expression.getSelection().accept(this);
        }
    }
}
