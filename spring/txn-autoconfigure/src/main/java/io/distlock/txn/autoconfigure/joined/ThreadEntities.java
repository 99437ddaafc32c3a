package io.distlock.txn.autoconfigure.joined;

import io.distlock.txn.autoconfigure.database.HibernateSessions;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The JPA entities that a thread had before a method, as with open-in-view, and that a rollback detaches. It works in every mode, and
 * without JPA. Confined to the thread.
 */
public final class ThreadEntities {

    static final ThreadEntities NONE = new ThreadEntities(() -> {}, Optional::empty);

    private final Runnable addLoaded;
    private final Supplier<Optional<String>> lostChange;

    ThreadEntities(Runnable addLoaded, Supplier<Optional<String>> lostChange) {
        this.addLoaded = addLoaded;
        this.lostChange = lostChange;
    }

    /** Whether a context of this thread may have changes that no statement shows yet. */
    public static boolean mayHaveUnflushedChanges() {
        return HibernateSessions.HAS_JPA && JpaWork.mayHaveUnflushedChanges();
    }

    /** Returns a value that is empty without such changes, and otherwise differs after a further one. */
    public static List<Object> unflushedChanges() {
        return HibernateSessions.HAS_JPA ? JpaWork.unflushedChanges() : List.of();
    }

    public static ThreadEntities capture() {
        return HibernateSessions.HAS_JPA ? JpaWork.captureEntities() : NONE;
    }

    /** Adds the entities that were loaded since, because lazy associations of the earlier ones can lead to them. */
    public void addLoaded() {
        addLoaded.run();
    }

    /** Describes one that differs from its row. One that was {@linkplain #addLoaded added later} passes if the thread has loaded it again. */
    public Optional<String> lostChange() {
        return lostChange.get();
    }
}
