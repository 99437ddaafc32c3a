package io.distlock.txn.xa.joined;

import io.distlock.jdbc.DriverConnection;
import io.distlock.txn.sql.SessionVariable;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * What the application's SQL has changed in the session of one borrowed connection. Several handles can share it, so each selects its own
 * values before it uses it. Sends nothing unless a statement has changed the session. As thread-safe as the connection.
 */
final class SessionState {

    private final Connection connection;
    private final Map<SessionVariable, Optional<Object>> originals = new LinkedHashMap<>();

    /** Lacks the variables whose value a rollback may have changed. */
    private final Map<SessionVariable, Optional<Object>> current = new HashMap<>();

    /** The settings whose session value may be hidden by {@code SET LOCAL}. */
    private final Set<String> overridden = new HashSet<>();

    /** The handles that have left opaque state here, and may not have removed it. */
    private final Set<HandleSession> opaqueOwners = new HashSet<>();

    /** The values of the handle that used the session last. */
    private Map<SessionVariable, Optional<Object>> selected = Map.of();

    private int version;
    private boolean hasReplacedLocalSetting;
    private boolean hadOpaqueState;
    private boolean isUnknown;

    SessionState(Connection connection) {
        this.connection = connection;
    }

    /** Sets these values, and the original ones of other variables. Keeps the map, to save in it what queries assign to user variables. */
    void select(Map<SessionVariable, Optional<Object>> wanted) throws SQLException {
        for (SessionVariable variable : wanted.keySet()) {
            track(variable);
        }
        for (Map.Entry<SessionVariable, Optional<Object>> original : originals.entrySet()) {
            SessionVariable variable = original.getKey();
            Optional<Object> value = wanted.getOrDefault(variable, original.getValue());
            if (!value.equals(current.get(variable))) {
                saveAssignment(variable);
                write(variable, value);
            }
        }
        selected = wanted;
    }

    /** Reads the original value of a variable that is about to change. */
    void track(SessionVariable variable) throws SQLException {
        if (originals.containsKey(variable)) {
            return;
        }
        Optional<Object> value = read(variable);
        boolean isHidden = overridden.contains(variable.name());
        isUnknown |= isHidden;
        originals.put(variable, isHidden ? Optional.empty() : value);
    }

    /** The statement has failed, perhaps because the variable does not exist or cannot be set. */
    void untrack(Collection<SessionVariable> variables) {
        isUnknown |= originals.keySet().removeAll(variables);
    }

    Set<SessionVariable> tracked() {
        return Set.copyOf(originals.keySet());
    }

    Optional<Object> read(SessionVariable variable) throws SQLException {
        Optional<Object> value = variable.read(DriverConnection.of(connection));
        version++;
        current.put(variable, value);
        return value;
    }

    void overriddenLocally(List<String> settings) {
        overridden.addAll(settings);
    }

    boolean hasReplacedLocalSetting() {
        return hasReplacedLocalSetting;
    }

    /** Changes whenever a variable may have been set. */
    int version() {
        return version;
    }

    /** @param since the version at the start of the work that was undone */
    void rolledBack(int since) {
        if (since != version) {
            mayHaveRolledBack();
        }
    }

    private void mayHaveRolledBack() {
        current.keySet().removeIf(SessionVariable::isTransactional);
    }

    /** The session has returned to a savepoint, at which it had these values. */
    void rolledBackTo(Map<SessionVariable, Optional<Object>> values) {
        originals.forEach((variable, original) -> {
            if (variable.isTransactional()) {
                current.put(variable, values.getOrDefault(variable, original));
            }
        });
    }

    void addOpaque(HandleSession owner) {
        opaqueOwners.add(owner);
        hadOpaqueState = true;
    }

    void removeOpaque(HandleSession owner) {
        opaqueOwners.remove(owner);
    }

    /** The application's cleanup may have failed, or been undone. */
    void interrupted() {
        isUnknown |= hadOpaqueState;
    }

    void markUnknown() {
        isUnknown = true;
    }

    boolean hasNamespace() {
        return !originals.isEmpty() && originals.keySet().stream().anyMatch(SessionVariable::isNamespace);
    }

    boolean wasChanged() {
        return !originals.isEmpty();
    }

    /** The session has served one handle as it would without a distributed transaction, so it needs no repair. */
    void keep() {
        originals.clear();
        isUnknown = false;
    }

    /**
     * Requires auto-commit mode if the session {@linkplain #wasChanged was changed}.
     *
     * @throws SQLException if the connection must not return to its pool
     */
    void restore() throws SQLException {
        if (isUnknown || !opaqueOwners.isEmpty()) {
            throw new SQLException("The state of the session is unknown");
        }
        mayHaveRolledBack();
        selected = Map.of();
        select(Map.of());
    }

    private void saveAssignment(SessionVariable variable) throws SQLException {
        if (variable.kind() == SessionVariable.Kind.MYSQL_USER
                && Objects.equals(selected.get(variable), current.get(variable))) {
            selected.put(variable, read(variable));
        }
    }

    private void write(SessionVariable variable, Optional<Object> value) throws SQLException {
        variable.write(DriverConnection.of(connection), value);
        current.put(variable, value);
        version++;
        hasReplacedLocalSetting |= overridden.contains(variable.name());
    }
}
