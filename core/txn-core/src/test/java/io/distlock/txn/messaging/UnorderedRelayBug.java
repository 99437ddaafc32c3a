package io.distlock.txn.messaging;

/** The deliberate bugs that validate {@link UnorderedPromises}. */
enum UnorderedRelayBug {
    NONE,
    ROWS_OF_A_CALL_ARE_NOT_MERGED,
    FOLLOWER_SURVIVES_A_FAILURE,
    COMMIT_IS_NOT_ANNOUNCED,
    PARTITIONS_ARE_NOT_PROBED,
    FAILURE_IS_TAKEN_FOR_SUCCESS,
    CALLBACK_MESSAGE_IS_STORED_TWICE,
    CALLBACK_MESSAGE_LOSES_ITS_PAYLOAD,
    REWRITES_ARE_NOT_REPORTED
}
