package io.distlock.microservices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;

/** Starts services with a database each, and is their service registry. */
public final class Cluster implements AutoCloseable {

    private final DatabaseServer database = DatabaseServer.start(
            DatabaseServer.isPostgres()
                    ? Map.of("max_connections", "200", "max_prepared_transactions", "100")
                    : Map.of("max_connections", "200"));
    private final Set<String> databases = ConcurrentHashMap.newKeySet();
    private final Socket reservedPort = reservePort();
    private final Deque<ConfigurableApplicationContext> instances = new ConcurrentLinkedDeque<>();
    private final Function<String, ServiceMode> modes;
    private volatile boolean listsDeadInstance;

    /** For tests of one mode: a service runs under JTA, unless it is started with another configuration. */
    public Cluster() {
        this(service -> ServiceMode.JTA);
    }

    private Cluster(Function<String, ServiceMode> modes) {
        this.modes = modes;
    }

    /** For tests that pass in every {@link ServiceMode}. By default, these services join their connections and the others use JTA. */
    public static Cluster joining(String... services) {
        return new Cluster(service ->
                (List.of(services).contains(service) ? ServiceMode.JOINED : ServiceMode.JTA).unlessOverridden());
    }

    public ConfigurableApplicationContext start(String service, Class<?> application, String... properties) {
        ConfigurableApplicationContext instance = new SpringApplicationBuilder(application)
                .initializers(context -> context.getBeanFactory().registerSingleton("registry", new Registry()))
                .properties(modes.apply(service).configuration())
                .properties("spring.application.name=" + service, "spring.datasource.url=" + url(service))
                .properties(DatabaseServer.isPostgres() ? Map.of("spring.datasource.username", "postgres") : Map.of())
                .properties(connectTimeouts(List.of(properties)))
                .run(Stream.of(properties).map(property -> "--" + property).toArray(String[]::new));
        instances.push(instance);
        return instance;
    }

    public DatabaseServer database() {
        return database;
    }

    /** Connects to the database of a service, outside its pool. */
    public JdbcClient jdbc(String service) {
        return JdbcClient.create(DatabaseUrl.dataSource(url(service)));
    }

    /** A port that refuses connections. It stays bound, so that no server of another test takes it. */
    public int closedPort() {
        return reservedPort.getLocalPort();
    }

    public void awaitNothingPrepared() {
        eventually(() -> assertThat(database.preparedTransactions()).isZero());
    }

    /** Until closed, the registry also lists an instance that accepts no connections. */
    public AutoCloseable listDeadInstance() {
        listsDeadInstance = true;
        return () -> listsDeadInstance = false;
    }

    public static void inTransaction(ApplicationContext initiator, Runnable work) throws Exception {
        initiator
                .getBean(TransactionCoordinator.class)
                .execute(TransactionOptions.of("order").withTimeout(TestTimeout.LIMIT), Executors.callable(work));
    }

    public static void eventually(ThrowingRunnable assertion) {
        await().atMost(TestTimeout.LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(assertion);
    }

    public static URI address(ConfigurableApplicationContext instance) {
        return URI.create("http://127.0.0.1:" + instance.getEnvironment().getRequiredProperty("local.server.port"));
    }

    @Override
    public void close() {
        instances.forEach(ConfigurableApplicationContext::close);
        database.close();
        try {
            reservedPort.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public String url(String service) {
        if (databases.add(service)) {
            database.createDatabase(service + "_db");
        }
        return database.jdbcUrl(service + "_db");
    }

    /**
     * Replaces the default connect timeout, which can expire during a pause. The property also declares its target, so an instance that
     * clears the list of services gets it only for the targets that it configures.
     */
    private static String[] connectTimeouts(List<String> properties) {
        boolean listsServices = !properties.contains("distlock.txn.http.services=");
        return Stream.of("order", "stock", "account")
                .map(service -> "distlock.txn.http.targets." + service + ".")
                .filter(prefix -> listsServices || properties.stream().anyMatch(own -> own.startsWith(prefix)))
                .map(prefix -> prefix + "connect-timeout=" + TestTimeout.LIMIT)
                .toArray(String[]::new);
    }

    private static Socket reservePort() {
        try {
            Socket socket = new Socket();
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return socket;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class Registry implements DiscoveryClient {

        @Override
        public String description() {
            return "instances in this JVM";
        }

        /** A service that is down has a closed local port, so that its name is never resolved as a host. */
        @Override
        public List<ServiceInstance> getInstances(String service) {
            List<ServiceInstance> running = instances.stream()
                    .filter(instance ->
                            instance.isRunning() && instance.getEnvironment().containsProperty("local.server.port"))
                    .filter(instance ->
                            service.equalsIgnoreCase(instance.getEnvironment().getProperty("spring.application.name")))
                    .map(instance -> at(service, address(instance).getPort()))
                    .toList();
            return running.isEmpty() || listsDeadInstance
                    ? Stream.concat(running.stream(), Stream.of(at(service, closedPort())))
                            .toList()
                    : running;
        }

        @Override
        public List<String> getServices() {
            return List.of();
        }

        private static ServiceInstance at(String service, int port) {
            return new DefaultServiceInstance(service + port, service, "127.0.0.1", port, false);
        }
    }
}
