package io.distlock.txn.xa.joined;

import io.distlock.txn.xa.Invocations;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes one handle behave as one database session, although its statements can run on several connections. The variables that it sets with
 * SQL follow it. Other state cannot, which is reported. Confined to one thread at a time.
 */
final class HandleSession {

    private static final Set<String> LAST_ID_FUNCTIONS = Set.of("last_insert_id", "lastval", "currval");

    private final JoinedWork.Context context;

    /** Includes what closed handles have left in the branch, as they would in a pooled connection. */
    private final Map<SessionVariable, Optional<Object>> values;

    private final boolean hasInherited;
    private final Set<SessionVariable> assigned = new HashSet<>();
    private final IdentityHashMap<Object, Map<SessionVariable, Optional<Object>>> atSavepoints =
            new IdentityHashMap<>(2);

    private @Nullable Map<SessionVariable, Optional<Object>> beforeTransaction;
    private @Nullable SessionState opaqueHome;
    private boolean hasLeftOpaqueState;

    HandleSession(JoinedWork.Context context, Map<SessionVariable, Optional<Object>> inherited) {
        this.context = context;
        this.values = new LinkedHashMap<>(inherited);
        this.hasInherited = !inherited.isEmpty();
    }

    boolean hasValues() {
        return !values.isEmpty();
    }

    boolean hasInherited() {
        return hasInherited;
    }

    /** Called before each use of a connection. */
    void enter(BorrowedConnection connection) throws SQLException {
        connection.state().select(values);
        if (connection.state().hasReplacedLocalSetting()) {
            context.warn(
                    "changes one setting with both SET and SET LOCAL. Its connections share a session, so the local value can end early.",
                    "Use only one of the two statements for that setting.");
        }
        if (connection.namespace().wasChanged() && connection.state().hasNamespace()) {
            connection.state().markUnknown();
            context.warn(
                    "selects schemas both with SQL and with setSchema or setCatalog. Its connections share a session, so a statement can use the wrong schema.",
                    "Select and reset the schema in only one of these ways.");
        }
    }

    /** Executes a statement, and records what it changes in the session. */
    @Nullable
    Object execute(BorrowedConnection connection, StatementText text, boolean autoCommit, Invocations.Call statement)
            throws Throwable {
        SessionState state = connection.state();
        SessionChange change =
                SessionChange.isPossible(text) ? SessionChange.of(text, connection.product()) : SessionChange.NONE;
        followOpaqueState(state, change);
        Object result = change.equals(SessionChange.NONE)
                ? statement.run()
                : executeChange(state, change, autoCommit, statement);
        state.overriddenLocally(text.localSettings());
        return result;
    }

    /** For a statement whose neighbors would share its session without a distributed transaction, but now use other handles. */
    void warnIfRequired(BorrowedConnection connection, StatementText text) throws SQLException {
        if (SessionChange.isPossible(text)
                && (!SessionChange.of(text, connection.product()).equals(SessionChange.NONE)
                        || text.functions().stream().anyMatch(LAST_ID_FUNCTIONS::contains))) {
            context.warn(
                    "relies on session state in a method with propagation NOT_SUPPORTED. Each statement there can get another connection.",
                    "Use REQUIRES_NEW, or @DistributedTransaction(propagation = NOT_SUPPORTED).");
        }
    }

    /** A JDBC setter is about to replace the schema that SQL has selected. */
    void leaveNamespace(BorrowedConnection connection) throws SQLException {
        if (values.keySet().removeIf(SessionVariable::isNamespace)) {
            connection.state().select(values);
        }
    }

    void savepointSet(Object savepoint) {
        if (!values.isEmpty()) {
            atSavepoints.put(savepoint, new LinkedHashMap<>(values));
        }
    }

    void rolledBackTo(Object savepoint, BorrowedConnection connection) {
        revertTo(atSavepoints.getOrDefault(savepoint, Map.of()));
        connection.state().rolledBackTo(values);
    }

    void transactionEnded(boolean commit) {
        if (!commit && beforeTransaction != null) {
            revertTo(beforeTransaction);
        }
        beforeTransaction = null;
        atSavepoints.clear();
    }

    /** Passes what it has assigned to later handles. */
    void copyTo(Map<SessionVariable, Optional<Object>> inherited) {
        assigned.forEach(variable -> inherited.compute(variable, (key, earlier) -> values.get(key)));
    }

    void close() {
        if (opaqueHome != null && !hasLeftOpaqueState) {
            opaqueHome.removeOpaque(this);
        }
    }

    private @Nullable Object executeChange(
            SessionState state, SessionChange change, boolean autoCommit, Invocations.Call statement) throws Throwable {
        List<SessionVariable> added = new ArrayList<>(change.variables());
        added.removeAll(state.tracked());
        Object result;
        try {
            for (SessionVariable variable : added) {
                state.track(variable);
            }
            result = statement.run();
        } catch (SQLException e) {
            state.untrack(added);
            throw e;
        }
        if (!autoCommit && beforeTransaction == null) {
            beforeTransaction = new LinkedHashMap<>(values);
        }
        // An opaque statement such as RESET ALL can change any of them.
        for (SessionVariable variable : change.isOpaque() ? state.tracked() : change.variables()) {
            values.put(variable, state.read(variable));
            assigned.add(variable);
        }
        return result;
    }

    private void followOpaqueState(SessionState state, SessionChange change) {
        if (change.isOpaque()) {
            state.addOpaque(this);
            opaqueHome = Objects.requireNonNullElse(opaqueHome, state);
        }
        hasLeftOpaqueState |= opaqueHome != null && !opaqueHome.equals(state);
        if (hasLeftOpaqueState && change.equals(SessionChange.NONE)) {
            context.warn(
                    "uses one connection for both joined and independent work, which run in different database sessions. A session lock,"
                            + " temporary table or setting that it created with SQL applies only to one of them.",
                    "Create and remove such state within one local transaction, or disable spring.jpa.open-in-view.");
        }
    }

    private void revertTo(Map<SessionVariable, Optional<Object>> earlier) {
        values.keySet().removeIf(SessionVariable::isTransactional);
        earlier.forEach(values::putIfAbsent);
    }
}
