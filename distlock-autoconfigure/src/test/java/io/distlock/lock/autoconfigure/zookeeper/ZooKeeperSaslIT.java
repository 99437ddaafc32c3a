package io.distlock.lock.autoconfigure.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.JavaCommand;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperNode;
import io.distlock.diagnostics.catalog.LockProblem;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.engine.LockEngine;
import io.distlock.lock.zookeeper.ZooKeeperLockStore;
import io.distlock.lock.zookeeper.ZooKeeperLockStoreOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.server.auth.DigestLoginModule;
import org.apache.zookeeper.server.auth.SASLAuthenticationProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The application's client logs in with DIGEST-MD5. JAAS settings apply to a whole JVM, so server and client run in a child process. */
class ZooKeeperSaslIT {

    private static final String JAAS =
            """
            Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_orders="secret"; };
            Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="orders" password="secret"; };
            """;
    private static final String ACL_LINE = "ACL of a node: ";

    @TempDir
    private Path directory;

    @Test
    void aclProviderRestrictsAllNodesToTheSaslIdentity() throws Exception {
        String output = acquireInChildProcess("creator-all");

        assertThat(acls(output)).containsOnly("sasl:orders");
    }

    @Test
    void saslLoginAloneClosesTheLocks() throws Exception {
        String output = acquireInChildProcess("default");

        assertThat(acls(output)).containsOnly("sasl:orders");
        assertThat(output).doesNotContain(LockProblem.OPEN_ZOOKEEPER.tag());
    }

    @Test
    void instancesWithAPrincipalPerHostShareAnOpenRoot() throws Exception {
        String output =
                run(JavaCommand.of(TwoHosts.class).withOptions("-Dzookeeper.security.auth_to_local=RULE:[2:$1]"));

        assertThat(acls(output)).containsOnly("world:anyone");
        assertThat(output).contains(LockProblem.OPEN_ZOOKEEPER.tag());
    }

    @Test
    void serverThatRemovesTheHostFromPrincipalsGetsAClosedRoot() throws Exception {
        String output = run(JavaCommand.of(TwoHosts.class)
                .withOptions("-Dzookeeper.security.auth_to_local=RULE:[2:$1]")
                .withOptions("-Dzookeeper.kerberos.removeHostFromPrincipal=true"));

        assertThat(acls(output)).containsOnly("sasl:orders@EXAMPLE.COM");
    }

    private String acquireInChildProcess(String aclProvider) throws Exception {
        Path jaas = Files.writeString(directory.resolve("jaas.conf"), JAAS);
        return run(
                JavaCommand.of(Application.class).withOptions("-Djava.security.auth.login.config=" + jaas),
                aclProvider);
    }

    private String run(JavaCommand command, String... arguments) throws Exception {
        Path output = directory.resolve("output.txt");
        Process child = command.withOptions("-Dzookeeper.fips-mode=false") // the default disables DIGEST-MD5
                .builder(arguments)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(child.waitFor(TestTimeout.SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(child.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            child.destroyForcibly();
        }
    }

    private static List<String> acls(String output) {
        return output.lines()
                .filter(line -> line.startsWith(ACL_LINE))
                .map(line -> line.substring(ACL_LINE.length()))
                .toList();
    }

    /** Holds a lock, and prints the ACL of each node of the locks. */
    static final class Application {

        private Application() {}

        public static void main(String[] arguments) {
            try (ZooKeeperNode server =
                    ZooKeeperNode.start(Map.of("authProvider.sasl", SASLAuthenticationProvider.class.getName()))) {
                CuratorFrameworkFactory.Builder builder = CuratorFrameworkFactory.builder()
                        .connectString(server.connectString())
                        .retryPolicy(new RetryNTimes(3, 100));
                if (arguments[0].equals("creator-all")) {
                    builder.aclProvider(new CreatorOnly());
                }
                CuratorFramework client = builder.build();
                client.start();
                new ApplicationContextRunner()
                        .withConfiguration(AutoConfigurations.of(
                                DistlockAutoConfiguration.class, DistlockZooKeeperAutoConfiguration.class))
                        .withBean(CuratorFramework.class, () -> client)
                        .withPropertyValues("distlock.wait-time=1m")
                        .run(context -> printAcls(context.getBean(LockManager.class), client));
            }
        }

        private static void printAcls(LockManager locks, CuratorFramework client) throws Exception {
            try (LockHandle lock = locks.acquire(LockRequest.of("job", "a"))) {
                assertThat(lock.isValid()).isTrue();
                ZooKeeper session = client.getZookeeperClient().getZooKeeper();
                assertThat(session.whoAmI()).contains(new ClientInfo("sasl", "orders"));
                printAclsOfLocks(client);
            }
        }
    }

    /** Two instances hold a lock each. The server derives a name from their DIGEST-MD5 users as it does from Kerberos principals. */
    static final class TwoHosts {

        private static final List<String> PRINCIPALS =
                List.of("orders/host-1@EXAMPLE.COM", "orders/host-2@EXAMPLE.COM");

        private TwoHosts() {}

        public static void main(String[] arguments) throws Exception {
            Configuration.setConfiguration(new Logins());
            try (ZooKeeperNode server =
                    ZooKeeperNode.start(Map.of("authProvider.sasl", SASLAuthenticationProvider.class.getName()))) {
                for (String principal : PRINCIPALS) {
                    ZKClientConfig config = new ZKClientConfig();
                    config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, principal);
                    CuratorFramework client = CuratorFrameworkFactory.builder()
                            .connectString(server.connectString())
                            .zkClientConfig(config)
                            .retryPolicy(new RetryNTimes(3, 100))
                            .build();
                    client.start();
                    LockEngine locks = LockEngine.start(ZooKeeperLockStore.create(
                            client, ZooKeeperLockStoreOptions.defaults().withCommandTimeout(TestTimeout.LIMIT)));
                    LockHandle lock =
                            locks.acquire(LockRequest.of("job", principal).withWaitTime(TestTimeout.LIMIT));
                    assertThat(lock.isValid()).isTrue();
                    assertThat(client.getZookeeperClient().getZooKeeper().whoAmI())
                            .extracting(ClientInfo::getAuthScheme)
                            .contains("sasl");
                    printAclsOfLocks(client);
                }
            }
            System.exit(0);
        }

        /** The syntax of a JAAS file allows no slash in the name of an option. */
        private static final class Logins extends Configuration {

            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String section) {
                if (section.equals("Server")) {
                    return entry(Map.of("user_" + PRINCIPALS.get(0), "secret", "user_" + PRINCIPALS.get(1), "secret"));
                }
                return PRINCIPALS.contains(section) ? entry(Map.of("username", section, "password", "secret")) : null;
            }

            private static AppConfigurationEntry[] entry(Map<String, String> options) {
                return new AppConfigurationEntry[] {
                    new AppConfigurationEntry(
                            DigestLoginModule.class.getName(), LoginModuleControlFlag.REQUIRED, options)
                };
            }
        }
    }

    private static void printAclsOfLocks(CuratorFramework client) throws Exception {
        for (String path : ZKUtil.listSubTreeBFS(client.getZookeeperClient().getZooKeeper(), "/distlock/locks")) {
            for (ACL acl : client.getACL().forPath(path)) {
                System.out.println(
                        ACL_LINE + acl.getId().getScheme() + ":" + acl.getId().getId());
            }
        }
    }

    private static final class CreatorOnly implements ACLProvider {

        @Override
        public List<ACL> getDefaultAcl() {
            return ZooDefs.Ids.CREATOR_ALL_ACL;
        }

        @Override
        public List<ACL> getAclForPath(String path) {
            return getDefaultAcl();
        }
    }
}
