package io.distlock.sameness;

/** What a request can do with an order. An action that uses an order first finds it, unless an earlier action has returned it. */
enum Action {
    FIND,
    GET_REFERENCE,
    FIND_FOR_UPDATE,
    FIND_WITH_GRAPH,
    QUERY,
    QUERY_ALL,
    QUERY_LINES,
    COUNT_LINES,
    FETCH_LINES,
    FETCH_OPEN_LINES,
    FETCH_TAGS,
    FETCH_ONE_TAG,
    QUERY_NATIVELY,
    /** A native query that returns another score than the stored one. */
    COMPUTE_SCORE,
    /** A native query for an entity that has no table. */
    QUERY_REPORT,

    SHOW,
    SHOW_LINES,
    SHOW_TAGS,
    /** Shows all that earlier actions have returned, as a view does. */
    RENDER,

    CREATE,
    DELETE,
    RAISE_AMOUNT,
    COUNT_VIEW,
    CHANGE_EMBEDDABLE,
    CHANGE_CONVERTED,
    CHANGE_ROUNDED,
    ADD_LINE,
    REMOVE_LINE,
    SHIP_LINES,
    /** Stores the sum of the lines as the amount. */
    SUM_LINES,
    /** Persists a line without adding it to the collection. */
    SAVE_LINE,
    ADD_SAVED_LINE,
    ADD_TAG,
    REMOVE_TAG,
    BULK_UPDATE,
    BULK_UPDATE_LINES,
    WRITE_JOURNAL,
    FLUSH
}
