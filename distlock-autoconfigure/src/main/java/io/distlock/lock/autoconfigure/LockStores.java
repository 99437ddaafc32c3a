package io.distlock.lock.autoconfigure;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.lock.LockMode;
import io.distlock.lock.spi.LockCapability;
import io.distlock.lock.spi.LockStore;
import io.distlock.spring.BackEnds;
import io.distlock.spring.ConfiguredProperties;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/**
 * Finds stores by name: the {@link LockStore} beans of the application first, then the types of the {@linkplain
 * LockStoreFactory factories}. Thread-safe.
 */
final class LockStores {

    private static final String NEEDS_CONSENSUS = "quorum";
    private static final String NEEDS_CURATOR = "zookeeper";

    private final @Nullable String configured;
    private final boolean hasConnectString;
    private final Problems problems;
    private final BackEnds<LockStore, LockStoreFactory> all;
    private final ObjectProvider<LockStoreReplacement> replacement;

    LockStores(
            @Nullable String configured,
            Environment environment,
            ListableBeanFactory beans,
            ObjectProvider<LockStoreFactory> factories) {
        this.configured = configured;
        this.hasConnectString = ConfiguredProperties.isSet("distlock.zookeeper.connect-string", environment);
        this.problems = ApplicationProblems.of(beans);
        this.replacement = beans.getBeanProvider(LockStoreReplacement.class);
        this.all = new BackEnds<>(LockStore.class, beans, factories, LockStoreFactory::type);
    }

    String canonicalName(String name) {
        return all.canonicalName(name);
    }

    /** Name of the default store. Rejects Redis as a substitute for ZooKeeper, which a connect string would have selected. */
    String defaultName() {
        String name = findDefaultName();
        boolean isChosen = StringUtils.hasText(configured) || all.isBean(name);
        if (hasConnectString && name.equals("redis") && !isChosen && replacement.getIfAvailable() == null) {
            boolean hasCurator = all.names().contains(NEEDS_CURATOR);
            problems.reportAtStartup(
                    ConfigProblem.IGNORED_CONNECT_STRING,
                    hasCurator ? "is blank" : "needs Curator, which is not on the class path");
        }
        return name;
    }

    private String findDefaultName() {
        return all.defaultName(configured, LockStoreFactory::isConfigured)
                .orElseThrow(() -> new LockConfigurationException(
                        "No store for distributed locks: distlock.store is not set and %s"
                                .formatted(
                                        all.ownNames().isEmpty()
                                                ? "there is no Redis connection factory, ZooKeeper connect string or"
                                                        + " CuratorFramework bean"
                                                : "there are several LockStore beans: "
                                                        + String.join(", ", all.ownNames())),
                        "For Redis, add distlock-redis-spring-boot-starter and set spring.data.redis.host or url; for"
                                + " ZooKeeper, add distlock-zookeeper-spring-boot-starter and set"
                                + " distlock.zookeeper.connect-string; for your own database, add"
                                + " distlock-jdbc-spring-boot-starter; or set distlock.store to one of: "
                                + String.join(", ", all.names())
                                + ". Without locks set distlock.enabled=false."));
    }

    /** Refuses a name that nothing stands for, and a type of store that the application is not set up for. */
    void requireUsable(String name) {
        requireKnown(name);
        if (!all.isBean(name)) {
            factory(name).orElseThrow().validate();
        }
    }

    /** Their names, and where their locks are as far as that is known. */
    String describe(Set<String> names) {
        List<String> places = new ArrayList<>();
        for (String name : names) {
            places.add(describe(name));
        }
        return String.join(", ", places);
    }

    private String describe(String name) {
        String place = all.isBean(name)
                ? "LockStore bean"
                : factory(name).map(LockStoreFactory::place).orElse("");
        return place.isEmpty() ? "'%s'".formatted(name) : "'%s' (%s)".formatted(name, place);
    }

    /** Refuses a store that does not offer the mode. */
    void requireMode(String name, LockMode mode) {
        requireKnown(name);
        boolean offered = all.bean(name)
                .map(store -> store.capabilities().contains(LockCapability.READ_WRITE))
                .orElseGet(() -> factory(name).orElseThrow().offers(mode));
        if (!offered) {
            throw new LockConfigurationException(
                    "Lock store '%s' does not offer mode %s".formatted(name, mode),
                    "Use mode EXCLUSIVE, or a store whose locks can be shared: %s."
                            .formatted(alternativesTo(name, mode)));
        }
    }

    /** Makes the store, or takes the bean, which its context closes. */
    LockStoreFactory.Created create(String name) {
        requireKnown(name);
        return all.bean(name)
                .map(store -> new LockStoreFactory.Created(new UnclosedLockStore(store), () -> {}))
                .orElseGet(() -> factory(name).orElseThrow().create());
    }

    /** Refuses a name that nothing stands for. */
    void requireKnown(String name) {
        if (all.names().contains(name)) {
            return;
        }
        if (name.equals(NEEDS_CURATOR)) {
            throw new LockConfigurationException(
                    "Lock store '%s' needs Curator, which is not on the class path".formatted(name),
                    "Add org.apache.curator:curator-framework and org.apache.zookeeper:zookeeper, as"
                            + " distlock-spring-boot-starter does.");
        }
        if (name.equals(NEEDS_CONSENSUS)) {
            throw new LockConfigurationException(
                    "Lock store '%s' needs consensus-core, which is not on the class path".formatted(name),
                    "Add io.distlock:consensus-spring-boot-starter, and set distlock.consensus.nodes to three or five"
                            + " independent servers.");
        }
        throw new LockConfigurationException(
                "There is no lock store '%s'; there are: %s".formatted(name, String.join(", ", all.names())),
                "Correct distlock.store, distlock.locks.<name>.store or the store of the annotation; or define a"
                        + " LockStore bean named '%s'.".formatted(name));
    }

    /** The other registered types that offer the mode, for messages. */
    String alternativesTo(String name, LockMode mode) {
        return all.names().stream()
                .filter(other -> !other.equals(name))
                .filter(other ->
                        factory(other).filter(type -> type.offers(mode)).isPresent())
                .collect(Collectors.joining(", "));
    }

    private Optional<LockStoreFactory> factory(String name) {
        LockStoreReplacement present = replacement.getIfAvailable();
        return all.factory(name).map(original -> present == null ? original : present.factoryFor(name));
    }
}
