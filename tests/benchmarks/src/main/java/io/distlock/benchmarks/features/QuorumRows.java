package io.distlock.benchmarks.features;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.lock.LockClient;
import io.distlock.benchmarks.lock.RedlockStyle;
import io.distlock.consensus.Register;
import io.distlock.consensus.RegisterKey;
import io.distlock.consensus.RegisterResult;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisServers;
import io.lettuce.core.RedisClient;
import java.util.List;
import java.util.Optional;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Locks and registers on three Redis servers that force each write to disk. */
final class QuorumRows {

    private static final String REDLOCK = "Redlock's commands";

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    private final Locked.Exclusively exclusive;
    private final Register register;
    private final LockClient redlock;

    QuorumRows(Resources resources) {
        RedisServers servers =
                resources.add(RedisServers.start(3, RedisOptions.defaults().withAppendOnly()));
        ConfigurableApplicationContext application = resources.run(
                Applications.without(Application.class, Applications.MODULITH, "org.springframework.boot.jdbc.")
                        .sources(Locked.Exclusively.class)
                        .web(WebApplicationType.NONE),
                "distlock.store=quorum",
                "distlock.txn.enabled=false",
                "distlock.consensus.group=features",
                "distlock.consensus.bootstrap=true",
                "distlock.consensus.nodes.a.url=" + servers.node(0).uri(),
                "distlock.consensus.nodes.b.url=" + servers.node(1).uri(),
                "distlock.consensus.nodes.c.url=" + servers.node(2).uri());
        this.exclusive = application.getBean(Locked.Exclusively.class);
        this.register = application.getBean(Register.class);
        this.redlock = resources.add(new RedlockStyle(
                resources.add(RedisClient.create()),
                servers.nodes().stream().map(RedisNode::uri).toList()));
    }

    static List<Row<QuorumRows>> rows() {
        var lock = new LockRows<QuorumRows>(
                "Exclusive lock on a quorum", REDLOCK, group -> group.redlock, group -> group.exclusive::run);
        var changes = new LockRows<QuorumRows>(
                "Two changes of a register", REDLOCK, group -> group.redlock, QuorumRows::twoChanges);
        return List.of(lock.oneThread(), lock.ownKeys(), changes.oneThread());
    }

    private LockClient twoChanges() {
        return (key, section) -> {
            change(key, "taken");
            section.run();
            change(key, "free");
        };
    }

    private void change(String key, String value) {
        RegisterResult result = register.update(RegisterKey.of(key), earlier -> Optional.of(value))
                .toCompletableFuture()
                .join();
        Calls.expect(Optional.of(value), result instanceof RegisterResult.Chosen chosen ? chosen.value() : result);
    }
}
