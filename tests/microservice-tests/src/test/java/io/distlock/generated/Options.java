package io.distlock.generated;

/** The arguments of operations. Shrinking moves each toward its first constant. */
final class Options {

    private Options() {}

    /** Open-in-view. {@code TENANT} also sets a variable on the view's connection, and resets it when the view closes. */
    enum View {
        NONE,
        OPEN,
        TENANT
    }

    /** {@code OWN_} managers are not beans. {@code POOL} manages the pool of {@code WEST}, and the others the router. */
    enum Manager {
        JPA,
        JDBC,
        POOL,
        OWN_JPA,
        OWN_JDBC
    }

    enum Ending {
        COMMIT,
        READ_ONLY,
        EXCEPTION,
        ROLLBACK_ONLY,
        FAILING_STATEMENT
    }

    enum Client {
        JDBC,
        MYBATIS,
        RAW_POOL
    }

    /** The router's targets. The pool of {@code MANUAL} has auto-commit off. */
    enum Database {
        EAST,
        WEST,
        MANUAL
    }

    /** What happens to a connection's work before it closes. */
    enum Release {
        AUTO_COMMIT,
        COMMIT,
        ROLLBACK,
        NOTHING
    }

    enum Setting {
        VARIABLE,
        SCHEMA,
        LOCK
    }

    enum Sql {
        INSERT,
        QUERY,
        FAILING
    }

    enum Ids {
        ASSIGNED,
        AUTO,
        IDENTITY,
        SEQUENCE,
        TABLE,
        UUID
    }

    /** What changes in an entity of the second-level cache. */
    enum Part {
        ENTITY,
        COLLECTION
    }

    enum Incrementer {
        BEAN,
        OWN
    }

    /** A row of stock, and the kind of cache that holds it. */
    enum Item {
        PLAIN,
        TRANSACTION_AWARE,
        JCACHE
    }

    enum Update {
        EVICT,
        EVICT_TRANSACTIONAL,
        EVICT_BEFORE,
        EVICT_ALL,
        EVICT_PROGRAMMATICALLY,
        PUT,
        PUT_TRANSACTIONAL,
        CACHING
    }

    enum Lookup {
        CACHEABLE,
        SYNCHRONIZED,
        LOADER,
        CACHE_ASIDE
    }

    enum Listener {
        OBSERVES,
        INSERTS_BEFORE_COMMIT,
        PERSISTS_BEFORE_COMMIT,
        INSERTS_AFTER_COMMIT
    }

    enum Phase {
        AFTER_COMMIT,
        BEFORE_COMMIT
    }
}
