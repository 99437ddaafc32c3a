package io.distlock.txn.engine;

/**
 * Deliberate mistakes with branches in other services. The simulation must find each, except those that only make a branch look absent:
 * {@link #UNSEEN_DATABASE_IS_EMPTY}, {@link #REPLICA_LISTS_NOTHING} and {@link #VOTE_NAMES_NOTHING} must lose no commit.
 */
enum RemoteBug {
    NONE,
    /** A branch below a delivery that COMMIT does not list obeys it. */
    UNLISTED_BELOW_COMMITS,
    /** COMMIT binds all deliveries of a call of which it lists one. */
    CALL_LISTED,
    /** COMMIT binds whatever is below a listed delivery, however deep. */
    ANY_DEPTH,
    /** Two deliveries of a call have the same number. */
    SAME_DELIVERY_NUMBER,
    /** The response leaves before the participants are prepared. */
    ANSWERED_BEFORE_PREPARED,
    /** A service acknowledges COMMIT before its participants have committed. */
    ACKNOWLEDGED_BEFORE_BELOW,
    /** The coordinator tells only the services that it has called itself, and forgets the decision then. */
    NESTED_NOT_TOLD,
    /** With a log per service: an overdue branch rolls back when its request to the initiator times out. */
    UNREACHABLE_MEANS_ABORT,
    /** With a log per service: a log responds for every log id that has its service's prefix. */
    CLONED_LOG_ANSWERS,
    /** During a deployment: an instance takes a database that it cannot see for one without prepared branches. */
    UNSEEN_DATABASE_IS_EMPTY,
    /** During a failover: a replica responds with an empty listing, which an instance takes for that of the primary. */
    REPLICA_LISTS_NOTHING,
    /** During a deployment: a vote does not say in which database its work is. */
    VOTE_NAMES_NOTHING,
    /** During a switchover: a prepare succeeds on the former primary, as on MySQL, and nobody asks for the server's role afterwards. */
    DEMOTED_SERVER_VOTES,
    /** After an address has moved: a commit that finds no such branch counts as a witness. */
    MISSING_BRANCH_IS_WITNESSED,
    /** After an address has moved: the initiator takes an unconfirmed response for an acknowledgement. */
    UNCONFIRMED_IS_ACKNOWLEDGED,
    /** The initiator takes an unfinished response for an unconfirmed one, and releases its locks too early. */
    UNFINISHED_IS_UNCONFIRMED,
    /** The initiator takes an unconfirmed response for a failure, and keeps its locks too long. */
    UNCONFIRMED_IS_NOT_COUNTED,
    /** After an address has moved: a vote counts one branch, however many it covers. */
    ONE_WITNESS_FOR_ALL,
    /** After an address has moved: the log deletes a decision instead of keeping it. */
    KEPT_DECISION_DELETED,
    /** A copy of the log takes the incarnations of the original for retired ones of its own. */
    COPIED_LOG_ABORTS
}
