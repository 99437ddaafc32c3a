package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.NEVER_REJECTED;
import static io.distlock.diagnostics.DefaultAction.REJECTED;
import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** Caches in distributed transactions. */
public enum CacheProblem implements Problem {
    /**
     * A transaction that writes adds an entry with {@code putIfAbsent} to a cache that no {@code @Cacheable} method uses, and then evicts it.
     * Such a lock ends before the commit, so the transaction rolls back.
     */
    ENTRY_AS_LOCK(
            REJECTED,
            "A distributed transaction uses putIfAbsent and then evicts that entry of cache '%s'. As a lock, it ends before the changes"
                    + " under it commit, so the next holder could overwrite them.",
            "Use @DistributedLock, which is held until the outcome. If the entry is no lock, store it with put."),

    /**
     * {@code REQUIRES_NEW} or {@code NOT_SUPPORTED} work evicts an entry while its transaction has uncommitted writes. Another request can
     * cache the old value again.
     */
    INDEPENDENT_EVICTION(
            WARN,
            "Independent work evicts from cache '%s' while its distributed transaction has uncommitted writes. If the eviction is for"
                    + " those writes, another request can cache the old value again.",
            "Evict in the method that writes, not in one with REQUIRES_NEW or NOT_SUPPORTED."),

    /**
     * A transaction evicts an entry of a transaction-aware cache, misses it, and then puts a value. That value may be outdated, and is not
     * stored.
     */
    PUT_DISCARDED(
            WARN,
            "A distributed transaction does not store a value in the transaction-aware cache '%s', because it has evicted and missed that"
                    + " entry before, so the value may be outdated.",
            "Use @Cacheable for lookups. Put a value that cannot be loaded again without evicting its entry first."),

    /** A transaction writes, and puts a value into a cache that no {@code @Cacheable} method uses. The entry stays after a rollback. */
    PUT_STAYS(
            WARN,
            "A distributed transaction puts a value into cache '%s', which no @Cacheable method uses. The entry is never evicted for a"
                    + " rollback, because it may be the only copy.",
            "If it mirrors database rows, load it with @Cacheable, or evict it instead of putting it."),

    /**
     * A transaction writes, and evicts, misses and puts an entry of a cache that no {@code @Cacheable} method uses. Its rollback evicts that
     * value.
     */
    PUT_EVICTED(
            NEVER_REJECTED,
            "A rollback has evicted a value from cache '%s', because its distributed transaction had evicted and missed that entry before"
                    + " the put, so the value may come from rolled-back rows.",
            "Use @Cacheable for lookups. Put a value that cannot be loaded again without evicting its entry first."),

    /** A transaction calls a database routine that may have written any table. The JPA second-level cache is cleared. */
    CLEARED_BY_ROUTINE(
            WARN,
            "A distributed transaction clears the JPA second-level cache, because it calls a database routine that may write any table.",
            "If the routine only reads, declare it STABLE on PostgreSQL. On MySQL and MariaDB, declare it READS SQL DATA, and grant"
                    + " EXECUTE on the database."),

    /** A transaction writes, and then loads a cacheable entity of another table. Each further lookup queries the database. */
    NOT_STORED_AFTER_WRITE(
            NEVER_REJECTED,
            "A distributed transaction stores nothing in the JPA second-level cache after a write, so its lookups are repeated.",
            "Load the entities before the first write, or cache data that never changes as READ_ONLY."),

    /** A transaction changes more cache entries than distlock tracks. Their caches are cleared when it ends, if they can be loaded again. */
    TOO_MANY_ENTRIES(
            WARN,
            "A distributed transaction changes more than %s cache entries. Further entries are not corrected when it ends; their caches"
                    + " are cleared instead, if they can be loaded again.",
            "Split the transaction."),

    /**
     * A called service has changed caches, but records no outcome. Values that it can load again are evicted even after a commit, and a
     * transaction-aware cache stores nothing and evicts even after a rollback.
     */
    UNKNOWN_OUTCOME(
            NEVER_REJECTED,
            "A distributed transaction has changed caches, but this service cannot determine its outcome. Values that it can load again are"
                    + " evicted, and a transaction-aware cache stores nothing and evicts even after a rollback.",
            "Create table distlock_txn_branch, in which a called service records the outcome."),

    /**
     * A transaction writes, and the JPA second-level cache is not one that distlock can track. Other requests can read and store its
     * uncommitted entities.
     */
    UNCOMMITTED_ENTITIES(
            WARN,
            "A distributed transaction writes in an application with a JPA second-level cache, which follows local commits. Until the"
                    + " outcome, other requests can read uncommitted entities from it, and store them although they are rolled back.",
            "Do not cache data that distributed transactions change."),

    /**
     * A MyBatis plugin replaces the executor instead of wrapping it. Second-level caches then follow local commits, and can keep rolled-back
     * rows.
     */
    MYBATIS_PLUGIN(
            WARN,
            "MyBatis second-level caches do not follow the outcome of distributed transactions. A plugin has replaced the executor.",
            "Use Plugin.wrap in that plugin, or do not cache data that distributed transactions change."),

    /**
     * A {@code CacheManager} is final, or part of a circular reference. Entries that the application changes through it do not follow the
     * outcome.
     */
    UNTRACKED_MANAGER(
            WARN,
            "Programmatic use of %s does not follow the outcome of distributed transactions, because %s.",
            "Use cache annotations there, or evict in an after-completion callback."),

    /** A bean keeps a {@code Cache} in a field. Entries that it changes in a transaction may not follow the outcome. */
    IN_FIELD(
            WARN,
            "Bean '%s' keeps a Cache in a field. If it uses that cache in a distributed transaction, its entries do not follow the outcome"
                    + " and can be outdated.",
            "Call CacheManager.getCache for each use, or use the cache annotations.");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    CacheProblem(DefaultAction action, String text, String remedy) {
        this.definition = new Definition(Definition.id("cache", name()), action, text, remedy);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
