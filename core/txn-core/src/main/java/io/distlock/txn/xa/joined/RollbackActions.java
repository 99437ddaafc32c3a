package io.distlock.txn.xa.joined;

import io.distlock.txn.sql.StatementText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What a rollback of one local transaction undoes in memory. Unlike a synchronization, it also follows the savepoints that the application
 * sets directly on the connection. Confined to one thread at a time.
 */
final class RollbackActions {

    private final List<Runnable> actions = new ArrayList<>();

    /** How many actions precede each savepoint. */
    private final Map<Object, Integer> savepoints = new WeakHashMap<>(2);

    /** In their order, because PostgreSQL's names can repeat. */
    private final List<Named> named = new ArrayList<>();

    private record Named(String name, int position) {}

    void add(Runnable action) {
        actions.add(action);
    }

    void savepointSet(Object savepoint, @Nullable String name) {
        savepoints.put(savepoint, actions.size());
        if (name != null) {
            named.add(new Named(name.toLowerCase(Locale.ROOT), actions.size()));
        }
    }

    void rolledBackTo(Object savepoint) {
        runFrom(savepoints.get(savepoint));
    }

    void executed(StatementText text) {
        for (StatementText.SavepointCommand command : text.savepointCommands()) {
            if (command.kind() == StatementText.SavepointCommand.Kind.SAVEPOINT) {
                named.add(new Named(command.name(), actions.size()));
            } else {
                endNamed(command.name(), command.kind() == StatementText.SavepointCommand.Kind.ROLLBACK);
            }
        }
    }

    void ended(boolean hasCommitted) {
        runFrom(hasCommitted ? actions.size() : 0);
        actions.clear();
        savepoints.clear();
        named.clear();
    }

    /** Both remove the later savepoints, and only a rollback keeps its own. */
    private void endNamed(String name, boolean isRollback) {
        for (int i = named.size() - 1; i >= 0; i--) {
            if (named.get(i).name().equals(name)) {
                runFrom(isRollback ? named.get(i).position() : actions.size());
                named.subList(isRollback ? i + 1 : i, named.size()).clear();
                return;
            }
        }
    }

    /** @param first null for a savepoint that was not seen */
    private void runFrom(@Nullable Integer first) {
        if (first != null && first < actions.size()) {
            List<Runnable> undone = actions.subList(first, actions.size());
            undone.forEach(Runnable::run);
            undone.clear();
        }
    }
}
