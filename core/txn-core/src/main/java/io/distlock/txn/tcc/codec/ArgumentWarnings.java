package io.distlock.txn.tcc.codec;

import io.distlock.txn.BranchId;
import io.distlock.txn.Printable;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Reports the argument values of one participant that do not reach confirm and cancel. Thread-safe. */
public final class ArgumentWarnings {

    /** Paths contain map keys and list positions, so their number is not bounded by the classes. */
    private static final int REPORTED_MAX = 100;

    private static final int PATHS_LENGTH_MAX = 500;

    private final String participant;
    private final boolean strict;
    private final Consumer<String> log;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    public ArgumentWarnings(String participant, boolean strict, Consumer<String> log) {
        this.participant = participant;
        this.strict = strict;
        this.log = log;
    }

    /** Warns once per path, or rejects the try in strict mode. */
    void changed(String path) {
        String message =
                ("Arguments of '%s' do not reach confirm and cancel unchanged: argument %s is lost or changed in JSON."
                                + " Declare its exact type, pass it as a separate parameter, or make the field transient if it is not needed.")
                        .formatted(participant, Printable.of(path, PATHS_LENGTH_MAX));
        if (strict) {
            throw new IllegalArgumentException(message + " (Rejected because distlock.strict is true.)");
        }
        if (reported.size() < REPORTED_MAX && reported.add(path)) {
            log.accept(message);
        }
    }

    /** Warns for every branch, because each may need repair. Never throws: the outcome has been decided. */
    void removed(BranchId branch, List<String> paths) {
        log.accept(
                ("Branch %s has recorded fields that its argument classes no longer read: %s. Confirm or cancel runs without them."
                                + " Check the result, and add @JsonAlias to a renamed field.")
                        .formatted(branch, Printable.of(paths.toString(), PATHS_LENGTH_MAX)));
    }
}
