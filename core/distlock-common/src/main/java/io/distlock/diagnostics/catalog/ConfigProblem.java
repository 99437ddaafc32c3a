package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.ALWAYS_REJECTED;
import static io.distlock.diagnostics.DefaultAction.NEVER_REJECTED;
import static io.distlock.diagnostics.DefaultAction.REJECTED;
import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** Properties and dependencies. */
public enum ConfigProblem implements Problem {
    /**
     * A property below {@code distlock} is misspelled: its name differs from a known one by at most two characters, is the beginning of one,
     * lacks one of its sections, or is indented below {@code spring} or {@code server}. It has no effect, like a property that was removed.
     *
     * <p>The check never logs values. It skips empty values, your own {@code @ConfigurationProperties} prefixes, native images, and names that
     * a placeholder in another property or in a bean's class refers to. For environment variables and system properties, see
     * {@code config.unused-property}.
     */
    UNKNOWN_PROPERTY(
            REJECTED,
            "%s is not a known property and has no effect; the nearest name is %s.",
            "Correct the name, or move your own property to another prefix."),

    /**
     * A property below {@code distlock} has no effect, but may be meant for another program. It resembles no known name, belongs to a starter
     * that is missing, or is an environment variable or a system property.
     *
     * <p>Environment variables and system properties are reported only if they resemble a known name or, for system properties, belong to a
     * known section. Ignore this problem if services with different starters share one configuration file.
     */
    UNUSED_PROPERTY(
            WARN,
            "%s",
            "Correct the name, add the starter that defines it, or move your own properties to another prefix."),

    /**
     * A property or environment variable names a server, such as {@code host} or {@code url} below {@code distlock.redis}, or a setting of
     * another lock library, such as {@code acquire-timeout} below {@code distlock}. It has no effect,
     * so locks would use another server, prefix or time.
     *
     * <p>The check skips empty values, your own {@code @ConfigurationProperties} prefixes, native images, and names that another property or a
     * bean's class refers to.
     */
    FOREIGN_PROPERTY(
            REJECTED,
            "%s is not a known property, and locks ignore it.",
            "Set %s instead, or move your own property to another prefix."),

    /** A duration in a property is a number other than 0 without a unit. It counts as milliseconds. */
    DURATION_WITHOUT_UNIT(
            REJECTED,
            "%s=%s has no unit, so it counts as milliseconds.",
            "Write %sms if that is meant, or %ss for seconds."),

    /**
     * A starter brings Spring Data Redis, Lettuce, HikariCP or Jackson 3, which Spring Boot then prefers. The application's caches, health
     * status, Redis client, pool or JSON codecs change.
     */
    STARTER_CHANGES_DEFAULT(
            WARN, "%s", "To keep %s, set %s. If the current behavior is intended, set the property to %s."),

    /**
     * The application creates HTTP clients without Spring Boot's builders, and has another JSON library than Jackson 3. Those clients now use
     * Jackson 3, so fields can be renamed or read as null.
     */
    CLIENT_JSON_LIBRARY(
            WARN,
            "The transaction starter includes Jackson 3, so the HTTP clients created in %s use it instead of the application's JSON"
                    + " library. It ignores annotations such as Jackson 2's @JsonNaming and Gson's @SerializedName, so fields can be renamed or read"
                    + " as null.",
            "Create the clients from Spring Boot's RestClient.Builder, RestTemplateBuilder or WebClient.Builder bean, or set their"
                    + " converters or codecs."),

    /**
     * The lock starter adds Spring Data Redis, and a repository's entity has no annotation of its own store. Spring Data skips that
     * repository, so startup fails.
     */
    SKIPPED_REPOSITORY(
            NEVER_REJECTED,
            "The lock starter includes Spring Data Redis, which may be why %s is missing.",
            "With several modules, Spring Data skips a repository unless its entity has the annotation of its store. Add that annotation,"
                    + " such as @Table or @Document."),

    /**
     * A bean takes a lock or begins a transaction while Flyway, Liquibase or another initializer waits for that bean. distlock's tables may
     * not exist yet.
     */
    EARLY_TABLE_USE(
            WARN,
            "distlock uses its tables before database initializer '%s' has run, because the initializer depends on a bean that is still"
                    + " being created.",
            "If it creates these tables, move the first lock or transaction to an ApplicationRunner."),

    /**
     * On Spring Boot 3.5, the application has Spring Integration 6, which distlock does not support. There is no {@code LockRegistry} bean.
     *
     * <p>Define your own registry, use {@code LockManager}, or upgrade to Spring Boot 4.
     */
    LOCK_REGISTRY_UNSUPPORTED(WARN, "%s", "%s"),

    /**
     * The application uses a feature that is on at run time, but was off during ahead-of-time processing. Its methods would run without their
     * locks, transactions or duplicate detection.
     */
    AOT_FEATURE_MISSING(
            ALWAYS_REJECTED,
            "These features are on, but their beans are missing because they were off during ahead-of-time processing: %s.",
            "Build the application with the same settings, or start it without spring.aot.enabled. If it does not need a feature, turn"
                    + " that off at run time too."),

    /** A property that selects beans differs from its value during ahead-of-time processing. The beans stay as they were built. */
    AOT_SETTING_IGNORED(
            WARN,
            "The setting for %s was %s during ahead-of-time processing, and changing it at run time does not change the beans.",
            "Build and run the application with the same settings."),

    /**
     * An entry of {@code distlock.diagnostics} names no problem or feature of this version. It has no effect.
     *
     * <p>Correct the entry.
     */
    UNKNOWN_PROBLEM(
            WARN,
            "distlock.diagnostics.%s contains '%s', which is not a known problem and has no effect.",
            "The nearest ID is %s."),

    /**
     * A library lacks an internal member on which a guarantee of the application's transactions depends. The application has a routing
     * {@code DataSource} of that library, enables Hibernate's second-level or query cache, or has a failover URL for MySQL or MariaDB.
     */
    LIBRARY_INTERNALS(
            REJECTED,
            "This version of %s lacks %s, which distlock needs to %s.",
            "Upgrade distlock, or use a version of the library that has this member."),

    /**
     * A library on the class path lacks an internal member that distlock uses, and nothing shows that a guarantee depends on it. The feature
     * that the message names does not work.
     */
    CHANGED_LIBRARY(
            WARN,
            "This version of %s lacks %s, which distlock needs to %s.",
            "If you use that feature, upgrade distlock, or use a version of the library that has this member."),

    /**
     * The build has selected versions of {@code curator-framework} and {@code curator-client} that do not work together, as when ElasticJob is
     * declared before a starter. Neither distlock nor another library can create a ZooKeeper client.
     */
    CURATOR_VERSIONS(
            NEVER_REJECTED,
            "%s, so no library can create a Curator client.",
            "Set one version for all org.apache.curator artifacts in dependencyManagement, or use a starter without Curator, such as"
                    + " distlock-redis-spring-boot-starter or txn-jdbc-spring-boot-starter."),

    /**
     * Only a parent context, such as Spring Cloud's bootstrap context, has a {@code CuratorFramework} bean, and no property selects the
     * store or log. The default then differs from that of an instance without that parent, so two instances can hold the same lock.
     */
    CURATOR_IN_PARENT(
            REJECTED,
            "The CuratorFramework bean of a parent context is not used, so ZooKeeper is not the default of %s.",
            "Set that property on all instances, to the value that running instances use. For ZooKeeper, also set %s."),

    /**
     * {@code distlock.store} is not set, and {@code distlock.zookeeper.connect-string} is blank or Curator is missing. Locks would use Redis,
     * so an instance that uses ZooKeeper can hold the same lock.
     */
    IGNORED_CONNECT_STRING(
            REJECTED,
            "distlock.zookeeper.connect-string %s, so locks would use Redis instead of ZooKeeper.",
            "Set it to the servers and use distlock-zookeeper-spring-boot-starter, or set distlock.store=redis."),

    /**
     * The address of Redis is set under {@code spring.redis}, as before Spring Boot 3. Locks use localhost, so instances on different
     * hosts can hold the same lock.
     *
     * <p>An address under {@code spring.data.redis} replaces it only from a source of the same or a higher precedence. A file therefore
     * does not replace the variable {@code SPRING_REDIS_HOST}.
     */
    OLD_REDIS_PROPERTY(
            REJECTED,
            "Spring Boot ignores %s, so locks use Redis on localhost, and instances on different hosts can hold the same lock.",
            "Move the connection properties from spring.redis to spring.data.redis, and variables from SPRING_REDIS_* to SPRING_DATA_REDIS_*."),

    /**
     * The application has virtual threads and MySQL Connector/J 8 on JDK 21 to 23. Statements that wait for a row can pin every carrier
     * thread, so the transaction that holds the row cannot finish.
     */
    PINNING_DRIVER(
            WARN,
            "MySQL Connector/J %s pins virtual threads on JDK %s, so calls that wait for a row can block the commit that releases it.",
            "Use Connector/J 9 or later, JDK 24 or later, or spring.threads.virtual.enabled=false."),

    /** The application sets {@code distlock.strict} to false. Problems that lose updates or split transactions only log a warning. */
    NOT_STRICT(
            NEVER_REJECTED,
            "distlock.strict is false, so problems that lose updates or split transactions only log a warning.",
            "Remove the property, and list the problems that you accept in distlock.diagnostics.warn."),

    /** An entry of {@code distlock.diagnostics} selects an action that its problem cannot have. It has no effect. */
    FIXED_ACTION(WARN, "distlock.diagnostics.%s has no effect on %s, which %s.", "Remove that entry.");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    ConfigProblem(DefaultAction action, String text, String remedy) {
        this.definition = new Definition(Definition.id("config", name()), action, text, remedy);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
