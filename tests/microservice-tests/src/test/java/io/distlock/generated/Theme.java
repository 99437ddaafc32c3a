package io.distlock.generated;

import io.distlock.generated.Options.Manager;
import java.util.List;

/**
 * Operations that interact.
 *
 * @param favorites arguments that are more likely than the others of their type. A theme that has any is not mixed with others
 */
record Theme(List<String> operations, List<Object> favorites) {

    private static final Theme ENTITY_CACHE = of(
                    "findProduct", "changeProduct", "readConcurrently", "readBeforeOutcome")
            .favoring(Manager.JPA);
    private static final Theme CACHES = of("updateCached", "readCached", "readConcurrently", "readBeforeOutcome");
    private static final Theme KEPT_ENTRIES = of("insert", "readUntouched", "countAttempt", "updateCached");
    private static final Theme CALLBACKS = of("publish", "queue", "register", "mailAfterCommit");

    static List<Theme> all() {
        return List.of(
                of("insert", "select", "updateRow"),
                of("insert", "select", "failingStatement"),
                of("select", "secondConnection"),
                of("route", "insert", "select", "findAccount", "changeAccount"),
                of("sessionSql", "withVariable", "insert"),
                of("persist", "nextNumbers"),
                of("findAccount", "changeAccount", "rejectedChange", "persist"),
                of("findAccount", "changeAccount", "updateAccount").favoring(Manager.JPA, Manager.JDBC),
                ENTITY_CACHE,
                CACHES,
                KEPT_ENTRIES,
                CALLBACKS);
    }

    private static Theme of(String... operations) {
        return new Theme(List.of(operations), List.of());
    }

    private Theme favoring(Object... arguments) {
        return new Theme(operations, List.of(arguments));
    }
}
