package io.distlock.txn.log.zookeeper;

import io.distlock.concurrent.Stages;
import io.distlock.txn.DecisionLogException;
import java.util.Map;
import org.apache.zookeeper.KeeperException;

/** Turns what ZooKeeper answers when something went wrong into an exception that says what can be done. */
final class ZooKeeperFailures {

    /** By the name of the code, because ZooKeeper's client 3.6 lacks the last two. */
    private static final Map<String, String> ADVICE = Map.of(
            "CONNECTIONLOSS", "the connection was lost, and whether a write took effect is unknown",
            "SESSIONEXPIRED",
                    "the session has ended, and whether a write took effect is unknown; subsequent operations use a new one",
            "NOAUTH",
                    "the identity of the client needs all permissions on the nodes of the log; instances with different logins need an ACLProvider",
            "AUTHFAILED", "check the credentials of the client",
            "NONODE", "a node of the log is missing: create the chroot that the connect string names",
            "NOCHILDRENFOREPHEMERALS", "another program made a node on the path of the log: use another root node",
            "NOTREADONLY", "the server is partitioned from its ensemble and rejects writes",
            "QUOTAEXCEEDED", "the quota on the root node of the log is exhausted",
            "THROTTLEDOP", "the server is overloaded");

    private ZooKeeperFailures() {}

    static DecisionLogException describe(CallName name, Throwable failure) {
        Throwable cause = Stages.cause(failure);
        if (cause instanceof DecisionLogException known) {
            return known;
        }
        if (cause instanceof KeeperException keeper) {
            String advice = ADVICE.get(keeper.code().name());
            return new DecisionLogException(
                    "ZooKeeper failed at %s: %s%s".formatted(name, keeper.code(), advice == null ? "" : "; " + advice),
                    cause);
        }
        return new DecisionLogException("The decision log failed at %s: %s".formatted(name, cause), cause);
    }
}
