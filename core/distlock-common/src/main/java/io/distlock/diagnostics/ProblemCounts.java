package io.distlock.diagnostics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/** Counts the occurrences of problems, also those that precede the meter registry. Thread-safe: guarded by itself. */
public final class ProblemCounts {

    public record Key(Problem problem, Action action) {}

    private final Map<Key, Long> counts = new HashMap<>();
    private List<ObjLongConsumer<Key>> observers = List.of();

    ProblemCounts() {}

    /** Passes the counts so far to the observer, and then each further occurrence. */
    public void observe(ObjLongConsumer<Key> observer) {
        Map<Key, Long> earlier;
        synchronized (this) {
            observers = Stream.concat(observers.stream(), Stream.of(observer)).toList();
            earlier = Map.copyOf(counts);
        }
        earlier.forEach(observer::accept);
    }

    void increment(Problem problem, Action action) {
        Key key = new Key(problem, action);
        List<ObjLongConsumer<Key>> current;
        synchronized (this) {
            counts.merge(key, 1L, Long::sum);
            current = observers;
        }
        current.forEach(observer -> observer.accept(key, 1));
    }
}
