package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** Consensus. */
public enum ConsensusProblem implements Problem {
    /** A ZooKeeper node of a consensus group has no credentials. Any client can change its registers. */
    OPEN_ZOOKEEPER(
            "consensus.open-zookeeper",
            WARN,
            "consensus.autoconfigure.zookeeper.ZooKeeperAcceptorNodeFactory",
            "Every client that reaches ZooKeeper at %s can change registers:",
            "set username and password of the node");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    ConsensusProblem(String id, DefaultAction action, String logger, String text, String remedy) {
        this.definition = new Definition(id, action, logger, text, remedy);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
