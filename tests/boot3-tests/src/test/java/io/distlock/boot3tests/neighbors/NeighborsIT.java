package io.distlock.boot3tests.neighbors;

import static io.distlock.boot3tests.neighbors.Project.starter;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.Certificates;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.RedisCluster;
import io.distlock.devservers.RedisNode;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisSentinels;
import io.distlock.devservers.RedisTls;
import io.distlock.devservers.TestTimeout;
import io.distlock.devservers.ZooKeeperNode;
import io.distlock.devservers.ZooKeeperRecords;
import io.distlock.devservers.ZooKeeperTls;
import io.distlock.diagnostics.catalog.ConfigProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs applications with the oldest supported Redisson, Resilience4j, Curator and ZooKeeper client, and with ElasticJob. */
class NeighborsIT {

    private static final String PASSED = "All runners have passed";
    private static final String ELASTIC_JOB = "org.apache.shardingsphere.elasticjob:elasticjob-lite-core:3.0.4";
    private static final String ZOOKEEPER = "org.apache.zookeeper:zookeeper:3.6.4";

    private static final Project REDISSON = new Project(
            "redisson",
            List.of(
                    "org.redisson:redisson-spring-boot-starter:3.27.2",
                    "io.github.resilience4j:resilience4j-spring-boot3:2.1.0",
                    starter("distlock")),
            List.of("io.github.resilience4j:resilience4j-bom:2.1.0"),
            List.of("Locking", "Caching"));

    private static final Project CURATOR_5_1 = new Project(
            "curator-5.1",
            List.of(ZOOKEEPER, starter("distlock"), starter("txn")),
            curator("5.1.0"),
            List.of("Locking", "Committing", "OwnCurator"));
    private static final Project IDLE = new Project("idle", List.of(starter("distlock")), curator("5.1.0"), List.of());

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    /** The port is reserved, so that no client falls back to the default address. */
    private final List<String> properties = new ArrayList<>(List.of(
            "spring.data.redis.port=" + FreePorts.next(),
            "spring.application.name=shop",
            "distlock.redis.command-timeout=30s",
            "distlock.zookeeper.command-timeout=30s",
            "distlock.txn.log.zookeeper.command-timeout=30s",
            "distlock.consensus.command-timeout=10s"));

    @BeforeAll
    static void build() throws IOException {
        List<Project> projects = new ArrayList<>(List.of(REDISSON, CURATOR_5_1, IDLE));
        for (Starter each : Starter.values()) {
            projects.addAll(List.of(each.oldest(), each.beforeElasticJob(), each.afterElasticJob(), each.remedied()));
        }
        Project.build(projects);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : open) {
            resource.close();
        }
    }

    @Test
    void locksUseRedissonsSingleServer() throws IOException {
        RedisNode redis = own(RedisNode.start(RedisOptions.defaults().withPassword("secret")));

        assertRedissonShares(
                List.of(redis),
                "singleServerConfig: {address: 'redis://%s', password: secret}".formatted(redis.address()));
    }

    @Test
    void locksUseRedissonsSentinels() throws IOException {
        RedisSentinels redis = own(RedisSentinels.start(3));

        assertRedissonShares(
                List.of(redis.currentMaster()),
                "sentinelServersConfig: {masterName: %s, sentinelAddresses: ['%s']}"
                        .formatted(
                                RedisSentinels.MASTER_NAME,
                                redis.sentinels().get(0).uri()));
    }

    @Test
    void locksUseRedissonsCluster() throws IOException {
        RedisCluster redis = own(RedisCluster.start());

        assertRedissonShares(
                redis.nodes(),
                "clusterServersConfig: {nodeAddresses: ['%s']}"
                        .formatted(redis.nodes().get(0).uri()));
    }

    @Test
    void locksUseRedissonsTls(@TempDir Path directory) throws IOException {
        RedisTls tls = RedisTls.create(directory);
        RedisNode redis = own(RedisNode.start(tls.on(RedisOptions.defaults())));
        properties.add("javax.net.ssl.trustStore=" + tls.trustStore());
        properties.add("javax.net.ssl.trustStorePassword=" + Certificates.PASSWORD);

        assertRedissonShares(
                List.of(redis), "singleServerConfig: {address: 'rediss://127.0.0.1:%d'}".formatted(tls.port()));
    }

    @Test
    void locksDoNotAdoptTlsWithoutEndpointIdentification(@TempDir Path directory) throws IOException {
        RedisTls tls = RedisTls.create(directory);
        own(RedisNode.start(tls.on(RedisOptions.defaults())));
        RedisNode configured = own(RedisNode.start());
        properties.add("spring.data.redis.port=" + configured.port());
        properties.add(
                "spring.redis.redisson.config=singleServerConfig: {address: 'rediss://127.0.0.1:%d', sslEnableEndpointIdentification: false}"
                        .formatted(tls.port()));

        assertThat(run(REDISSON)).contains(PASSED);
        assertThat(configured.command("KEYS", "*")).contains("stock").doesNotContain("greeting");
    }

    @Test
    void oldestCuratorWorksAsABean() throws IOException {
        String ensemble = own(ZooKeeperNode.start()).connectString();
        properties.addAll(List.of("own-curator=true", "ensemble=" + ensemble));

        assertThat(run(CURATOR_5_1)).contains(PASSED);
        assertThat(nodes(ensemble)).contains(Starter.LOCKS.node, Starter.TRANSACTIONS.node, "greeting");
    }

    @Test
    void oldestCuratorIsNamedWhereAClientMustBeCreated() throws IOException {
        startServers(Starter.LOCKS);

        assertThat(run(CURATOR_5_1))
                .contains("needs Curator 5.2.0", "curator-framework 5.1.0")
                .doesNotContain(PASSED, "NoSuchMethodError");
    }

    @Test
    void oldestCuratorDoesNotStopAnApplicationThatNeedsNoClient() throws IOException {
        startServers(Starter.LOCKS);

        assertThat(run(IDLE)).contains(PASSED);
    }

    @ParameterizedTest
    @EnumSource
    void oldestZooKeeperClientWorks(Starter starter) throws IOException {
        String ensemble = startServers(starter);

        assertThat(run(starter.oldest())).contains(PASSED, "zookeeper.version=3.6.4");
        assertThat(nodes(ensemble)).contains(starter.node);
    }

    @Test
    void oldestZooKeeperClientNeedsATrustStoreForTls(@TempDir Path directory) throws IOException {
        ZooKeeperTls server = own(ZooKeeperTls.start(directory));
        properties.add("distlock.zookeeper.connect-string=" + server.connectString());
        properties.add("distlock.zookeeper.ssl.enabled=true");
        assertThat(run(Starter.LOCKS.oldest()))
                .contains("does not verify the server's host name")
                .doesNotContain(PASSED);

        properties.add("distlock.zookeeper.ssl.bundle=locks");
        properties.addAll(List.of(server.bundle("locks")));

        assertThat(run(Starter.LOCKS.oldest())).contains(PASSED);
        assertThat(nodes(server.plainConnectString())).contains(Starter.LOCKS.node);
    }

    @ParameterizedTest
    @CsvSource({
        "TRANSACTIONS, distlock.txn.log.zookeeper.ssl.bundle",
        "CONSENSUS, distlock.consensus.nodes.a.ssl.bundle"
    })
    void logAndConsensusNeedATrustStoreToo(Starter starter, String bundleProperty, @TempDir Path directory)
            throws IOException {
        ZooKeeperTls server = own(ZooKeeperTls.start(directory));
        startServers(starter, server.connectString());
        properties.add(bundleProperty + "=zk");
        Stream.of(server.bundle("zk"))
                .filter(line -> line.contains(".keystore."))
                .forEach(properties::add);
        assertThat(run(starter.oldest()))
                .contains("APPLICATION FAILED TO START", "does not verify the server's host name", bundleProperty)
                .doesNotContain(PASSED);

        properties.addAll(List.of(server.bundle("zk")));

        assertThat(run(starter.oldest())).contains(PASSED);
        assertThat(nodes(server.plainConnectString())).contains(starter.node);
    }

    @ParameterizedTest
    @EnumSource
    void starterWorksBeforeElasticJob(Starter starter) throws IOException {
        String ensemble = startServers(starter);

        assertThat(run(starter.beforeElasticJob()))
                .contains(PASSED)
                .doesNotContain(ConfigProblem.CURATOR_VERSIONS.tag());
        assertThat(nodes(ensemble)).contains(starter.node, "greeting");
    }

    @ParameterizedTest
    @EnumSource(names = "CONSENSUS", mode = EnumSource.Mode.EXCLUDE)
    void starterAfterElasticJobNamesARemedyThatWorks(Starter starter) throws IOException {
        String ensemble = startServers(starter);

        properties.add("jobs=false"); // ElasticJob would fail first
        assertThat(run(starter.afterElasticJob()))
                .containsSubsequence(
                        "does not work with curator-client 5.5.0",
                        ConfigProblem.CURATOR_VERSIONS.tag(),
                        "APPLICATION FAILED TO START",
                        "dependencyManagement");
        properties.add("jobs=true");
        assertThat(run(starter.remedied())).contains(PASSED).doesNotContain(ConfigProblem.CURATOR_VERSIONS.tag());
        assertThat(nodes(ensemble)).contains(starter.node, "greeting");
    }

    @Test
    void mismatchedCuratorDoesNotStopLocksOnRedis() throws IOException {
        RedisNode redis = own(RedisNode.start());
        properties.addAll(List.of(
                "spring.data.redis.port=" + redis.port(),
                "jobs=false",
                "distlock.diagnostics.reject=config.curator-versions"));

        assertThat(run(Starter.LOCKS.afterElasticJob())).contains(PASSED, ConfigProblem.CURATOR_VERSIONS.tag());
        assertThat(redis.command("KEYS", "*")).contains("stock");
    }

    private void assertRedissonShares(List<RedisNode> servers, String config) throws IOException {
        properties.add("spring.redis.redisson.config=" + config);

        assertThat(run(REDISSON)).contains(PASSED, "Redisson 3.27.2");
        assertThat(servers.stream().map(server -> server.command("KEYS", "*")).collect(Collectors.joining()))
                .contains("stock", "greeting");
    }

    /** Returns the connect string of ZooKeeper. */
    private String startServers(Starter starter) {
        return startServers(starter, own(ZooKeeperNode.start()).connectString());
    }

    private String startServers(Starter starter, String ensemble) {
        properties.add("ensemble=" + ensemble);
        properties.add("distlock.zookeeper.connect-string=" + ensemble);
        properties.add("distlock.txn.log.zookeeper.connect-string=" + ensemble);
        if (starter == Starter.CONSENSUS) {
            properties.add("distlock.consensus.group=shop");
            properties.add("distlock.consensus.bootstrap=true");
            properties.add("distlock.consensus.nodes.a.url=zookeeper://" + ensemble);
            for (String name : List.of("b", "c")) {
                RedisNode redis = own(RedisNode.start(RedisOptions.defaults().withAppendOnly()));
                properties.add("distlock.consensus.nodes.%s.url=%s".formatted(name, redis.uri()));
            }
        }
        return ensemble;
    }

    /** Returns the output once the application has passed or ended. It keeps its lock until the test ends. */
    private String run(Project project) throws IOException {
        ProcessBuilder command = project.command(properties);
        Path log = command.redirectOutput().file().toPath();
        Process process = command.start();
        open.push(() -> process.destroyForcibly().waitFor());
        await().atMost(TestTimeout.LIMIT)
                .until(() -> !process.isAlive() || read(log).contains(PASSED));
        return read(log);
    }

    private <T extends AutoCloseable> T own(T server) {
        open.push(server);
        return server;
    }

    private static String read(Path log) throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    private static String nodes(String ensemble) {
        return String.join("\n", ZooKeeperRecords.of(ensemble).lines());
    }

    private static List<String> curator(String version) {
        return Stream.of("client", "framework", "recipes")
                .map(artifact -> "org.apache.curator:curator-" + artifact + ":" + version)
                .toList();
    }

    /** The starters that use Curator, each with a class of the application and a part of its ZooKeeper path. Consensus does not bring Curator. */
    enum Starter {
        LOCKS("distlock", "Locking", "stock"),
        ZOOKEEPER_LOCKS("distlock-zookeeper", "Locking", "stock"),
        TRANSACTIONS("txn", "Committing", "/txn"),
        CONSENSUS("consensus", "Deciding", "/consensus/");

        private final String prefix;
        private final String user;
        private final String node;

        Starter(String prefix, String user, String node) {
            this.prefix = prefix;
            this.user = user;
            this.node = node;
        }

        Project oldest() {
            List<String> dependencies = new ArrayList<>(List.of(ZOOKEEPER, starter(prefix)));
            if (this == CONSENSUS) {
                dependencies.add("org.apache.curator:curator-framework:5.2.0");
                dependencies.add("io.netty:netty-tcnative-classes:2.0.77.Final");
            }
            return new Project(prefix + "-oldest", dependencies, curator("5.2.0"), List.of(user));
        }

        Project beforeElasticJob() {
            return withJobs("before", List.of(starter(prefix), ELASTIC_JOB), List.of());
        }

        Project afterElasticJob() {
            return withJobs("after", List.of(ELASTIC_JOB, starter(prefix)), List.of());
        }

        Project remedied() {
            return withJobs("remedied", afterElasticJob().dependencies(), curator("5.5.0"));
        }

        private Project withJobs(String variant, List<String> dependencies, List<String> managed) {
            return new Project(prefix + "-" + variant, dependencies, managed, List.of(user, "JobRegistry"));
        }
    }
}
