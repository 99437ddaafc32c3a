package io.distlock.txn.autoconfigure.database;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.txn.autoconfigure.Integration;
import io.distlock.txn.autoconfigure.ParticipantSource;
import io.distlock.txn.autoconfigure.StartupRecovery;
import io.distlock.txn.xa.ReplicaRule;
import io.distlock.txn.xa.SharedListings;
import io.distlock.txn.xa.XaOptions;
import io.distlock.txn.xa.XaParticipant;
import io.distlock.txn.xa.XaSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/** The XA resources of an application, by the names of their beans. Thread-safe. */
public final class XaResources implements ParticipantSource {

    private static final int NAME_LENGTH_MAX = 64;

    private final String prefix;
    private final XaOptions options;
    private final Supplier<? extends Collection<?>> resourceBeans;
    private final @Nullable StartupRecovery startup;
    private final Map<String, XaResourceBean> resources = new ConcurrentHashMap<>();
    private final Map<String, Pool> pools = new ConcurrentHashMap<>();
    private final ScheduledThreadPoolExecutor housekeeper =
            new ScheduledThreadPoolExecutor(1, DaemonThreads.numbered("distlock-txn-sessions-housekeeper-"));
    private final SharedListings listings = new SharedListings(System::nanoTime);

    /**
     * @param prefix of names, may be empty
     * @param options of each resource
     * @param resourceBeans all beans that may be resources, which register here as they are made
     */
    XaResources(
            String prefix,
            XaOptions options,
            Supplier<? extends Collection<?>> resourceBeans,
            @Nullable StartupRecovery startup) {
        this.prefix = prefix;
        this.options = options;
        this.resourceBeans = resourceBeans;
        this.startup = startup;
        housekeeper.setRemoveOnCancelPolicy(true);
        housekeeper.setKeepAliveTime(1, TimeUnit.SECONDS);
        housekeeper.allowCoreThreadTimeOut(true);
    }

    /** Creates those of an application, whose names begin with its own by default. */
    public static XaResources of(
            XaProperties properties, Environment environment, ConfigurableListableBeanFactory beans) {
        String prefix = properties.resourcePrefix();
        return new XaResources(
                prefix == null ? environment.getProperty("spring.application.name", "") : prefix,
                XaOptions.defaults()
                        .withSessionsMax(properties.sessions())
                        .withCanPrepare(Integration.canPrepare(environment)),
                new ResourceBeans(beans)::all,
                beans.getBeansOfType(StartupRecovery.class, false, false).values().stream()
                        .findFirst()
                        .orElse(null));
    }

    /** Whether the resources may prepare branches. If not, nothing lists their branches or checks their servers. */
    public boolean canPrepare() {
        return options.canPrepare();
    }

    /** Names a resource after its bean, so that another process finds its branches. */
    public XaParticipant register(String bean, XaSource source, boolean releasedAtPrepare) {
        XaParticipant participant = new XaParticipant(
                name(bean), source, options.withReleasedAtPrepare(releasedAtPrepare), System::nanoTime);
        resources.put(bean, new XaResourceBean(bean, participant, source));
        return participant;
    }

    /**
     * Records that a resource is a pool of the application.
     *
     * @param disconnect closes the connections that the resource's source keeps; empty if it borrows them from the application's pool
     * @param bindMetrics runs when an engine starts, because startup may have copied the pool before it had metrics
     */
    public void addPool(String bean, DataSource pool, Supplier<Optional<Runnable>> disconnect, Runnable bindMetrics) {
        pools.put(bean, new Pool(pool, disconnect, bindMetrics));
    }

    /** Has the branches of a pool recovered before startup code can wait for them. */
    public void recoverAtStartup(StartupRecovery.Pool pool) {
        if (startup != null && canPrepare()) {
            startup.add(pool);
        }
    }

    /** Reports that a pool is about to return a connection to the application. During startup, it may wait for recovery. */
    public void connected(XaParticipant participant) {
        if (startup != null && canPrepare()) {
            startup.connected(participant, () -> {
                for (XaResourceBean resource : resources.values()) {
                    if (resource.participant().equals(participant)) {
                        boolean found = hasBranches(resource.bean(), resource.source());
                        Pool pool = pools.get(resource.bean());
                        if (pool != null && StartupRecovery.stopsOnRefresh()) { // an open socket fails a checkpoint
                            pool.disconnect().get().ifPresent(Runnable::run);
                        }
                        return found;
                    }
                }
                return false;
            });
        }
    }

    /** Whether the resource of a bean has prepared branches. Blocks, and closes the session that it opens. */
    public boolean hasBranches(String bean, XaSource source) throws Exception {
        try (XaParticipant temporary = new XaParticipant(name(bean), source, XaOptions.defaults(), System::nanoTime)) {
            return !temporary.inDoubt(1).isEmpty();
        }
    }

    /** Returns the executor that the pools of sessions share. Its thread ends with the last of them. */
    public ScheduledExecutorService housekeeper() {
        return housekeeper;
    }

    @Override
    public Collection<XaParticipant> participants() {
        List<XaResourceBean> all = beans();
        pools.values().forEach(pool -> pool.bindMetrics().run());
        if (all.size() == 1) { // of several, any can be meant for a replica
            ReplicaRule.expectPrimary(all.get(0).participant());
        } else {
            all.forEach(this::shareListings);
        }
        return all.stream().map(XaResourceBean::participant).toList();
    }

    /** All of them; makes those that were not needed yet. */
    public List<XaResourceBean> beans() {
        var unused = resourceBeans.get();
        return new ArrayList<>(resources.values());
    }

    /**
     * The server may accept no further login while the application can still work. So a session is kept if the pool keeps connections, or if it
     * comes from the application's pool.
     */
    private void shareListings(XaResourceBean resource) {
        Pool pool = pools.get(resource.bean());
        if (pool != null && PoolSettings.emptiesWhenIdle(PoolSettings.poolOf(pool.dataSource()))) {
            pool.disconnect().get().ifPresent(disconnect -> listings.add(resource.participant(), disconnect));
        }
    }

    private record Pool(DataSource dataSource, Supplier<Optional<Runnable>> disconnect, Runnable bindMetrics) {}

    private String name(String bean) {
        String name = (prefix.isBlank() ? bean : prefix + ":" + bean).replaceAll("[^A-Za-z0-9._:-]", "-");
        return name.substring(Math.max(0, name.length() - NAME_LENGTH_MAX));
    }

    /**
     * A resource.
     *
     * @param bean name of its bean
     * @param source connects to it, apart from its pool
     */
    public record XaResourceBean(String bean, XaParticipant participant, XaSource source) {}
}
