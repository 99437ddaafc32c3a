package io.distlock.txn.messaging;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** What the relay needs of the stored messages. Each read sees one committed state of the primary. Implementations are thread-safe; all methods block. */
interface MessageStore {

    enum State {
        READY,
        /** Its transaction is undecided, or older messages of format 1 have to go first. */
        HELD,
        /** It has failed, and its retry is not due. */
        POSTPONED
    }

    /** Identifies a row. Its id alone does not, because a database that has lost its latest commits generates their ids again. */
    record RowKey(long id, String transaction) {}

    /**
     * A message.
     *
     * @param content null if it is large
     */
    record Row(RowKey key, long lane, State state, int attempts, int length, @Nullable String content) {

        long id() {
            return key.id();
        }
    }

    /**
     * The ID and lane of a row.
     *
     * @param state {@link State#HELD} also for a row of another service
     */
    record Sighting(long id, long lane, State state) {}

    record Failure(RowKey row, String error, Duration delay) {}

    /**
     * The stored {@link Roster}.
     *
     * @param revision zero if there is none yet
     */
    record StoredRoster(long revision, String text, long nowMillis) {}

    /** Returns the first rows of all services above a lane, in the order of their lanes. */
    List<Sighting> scan(long afterLane, int limit) throws Exception;

    /** Returns the first rows of all services above an ID, in the order of their IDs. A lower ID can become visible later. */
    List<Sighting> scanById(long afterId, int limit) throws Exception;

    /** Returns the first rows of these lanes, by lane and then in the order of delivery. A synchronous standby has them too. */
    List<Row> rows(Collection<Long> lanes, int limit) throws Exception;

    /** Returns the same as {@link #rows}, but may read the whole table sequentially. */
    default List<Row> rowsWithoutIndex(Collection<Long> lanes, int limit) throws Exception {
        return rows(lanes, limit);
    }

    Map<RowKey, String> contents(Collection<RowKey> rows) throws Exception;

    OptionalLong lastId() throws Exception;

    /** Deletes rows, the first ones first, unless the member has lost its slots. */
    void delete(List<RowKey> rows, String member) throws Exception;

    void postpone(List<Failure> failures) throws Exception;

    StoredRoster roster() throws Exception;

    /** Returns false if the revision is no longer current. */
    boolean replaceRoster(long revision, String text) throws Exception;
}
