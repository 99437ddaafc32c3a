package io.distlock.txn.xa.joined;

import io.distlock.txn.sql.SessionChange;
import io.distlock.txn.sql.SessionVariable;
import io.distlock.txn.sql.StatementText;
import io.distlock.txn.xa.Invocations;
import io.distlock.txn.xa.joined.StatementObserver.SessionDifference;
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

    private final List<StatementObserver> observers;

    /** Includes what closed handles have left in the branch, as they would in a pooled connection. */
    private final Map<SessionVariable, Optional<Object>> values;

    private final boolean hasInherited;
    private final Set<SessionVariable> assigned = new HashSet<>();
    private final IdentityHashMap<Object, Map<SessionVariable, Optional<Object>>> atSavepoints =
            new IdentityHashMap<>(2);

    private @Nullable Map<SessionVariable, Optional<Object>> beforeTransaction;
    private @Nullable SessionState opaqueHome;
    private boolean hasLeftOpaqueState;

    HandleSession(List<StatementObserver> observers, Map<SessionVariable, Optional<Object>> inherited) {
        this.observers = observers;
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
            differs(SessionDifference.SET_AND_SET_LOCAL);
        }
        if (connection.namespace().wasChanged() && connection.state().hasNamespace()) {
            connection.state().markUnknown();
            differs(SessionDifference.SCHEMA_SELECTED_TWICE);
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
            differs(SessionDifference.STATE_SPLIT);
        }
    }

    private void differs(SessionDifference difference) {
        observers.forEach(observer -> observer.sessionDiffers(difference));
    }

    private void revertTo(Map<SessionVariable, Optional<Object>> earlier) {
        values.keySet().removeIf(SessionVariable::isTransactional);
        earlier.forEach(values::putIfAbsent);
    }
}
