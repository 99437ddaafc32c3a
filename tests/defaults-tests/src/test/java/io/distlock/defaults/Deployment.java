package io.distlock.defaults;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.util.FileSystemUtils;

/**
 * The services of one test, and their PostgreSQL server. Projects and logs stay in {@code target/setups}. Confined to one thread.
 */
final class Deployment implements AutoCloseable {

    private final PostgresServer postgres = PostgresServer.start();
    private final Map<String, Integer> ports = new HashMap<>();
    private final Map<String, Object> placeholders = new HashMap<>();
    private final List<Service> services = new ArrayList<>();
    private final Path directory;
    private Path javaHome = Path.of(System.getProperty("java.home"));

    Deployment(String name) throws IOException {
        this.directory = Path.of("target/setups", name).toAbsolutePath();
        var unused = FileSystemUtils.deleteRecursively(directory);
        for (String listener : List.of("order", "stock", "gateway", "management", "grpc")) {
            ports.put(listener, FreePorts.next());
            define(listener + ".port", ports.get(listener));
            define(listener + ".url", url(listener));
        }
    }

    /** Defines a placeholder for the properties of the services that start later. */
    void define(String placeholder, Object value) {
        placeholders.put(placeholder, value);
    }

    /** Selects the JDK that builds and runs the services that start later. */
    void useJdk(Path javaHome) {
        this.javaHome = javaHome;
    }

    /** Starts a gateway. Services that start later know each other only by its routes. */
    Service startGateway(Feature gateway) throws IOException {
        define("order.url", url("gateway") + "/order");
        define("stock.url", url("gateway") + "/stock");
        return launch("gateway", List.of(gateway));
    }

    /** Starts {@code order} or {@code stock} on a new database, and returns before it is ready. */
    Service start(String name, Feature... features) throws IOException {
        postgres.createDatabase(name);
        database(name).execute("CREATE TABLE entry (id BIGSERIAL PRIMARY KEY, item TEXT NOT NULL)");
        define("database", postgres.jdbcUrl(name).substring("jdbc:".length()));
        List<Feature> all =
                Stream.concat(Stream.of(features), Stream.of(Feature.SHOP)).toList();
        return launch(name, all);
    }

    void awaitStart() throws IOException {
        for (Service service : services) {
            service.awaitStart();
        }
    }

    String url(String listener) {
        return "http://127.0.0.1:" + ports.get(listener);
    }

    /** The committed rows of a service. */
    List<String> rows(String service) {
        return database(service).queryForList("SELECT item FROM entry", String.class);
    }

    long preparedTransactions() {
        return postgres.preparedTransactions();
    }

    @Override
    public void close() {
        services.forEach(Service::close);
        postgres.close();
    }

    private Service launch(String name, List<Feature> features) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.application.name=" + name, "--server.address=127.0.0.1", "--server.port=" + ports.get(name)));
        placeholders.forEach((placeholder, value) -> arguments.add("--" + placeholder + "=" + value));
        Service service = new Service(new Project(directory.resolve(name), javaHome, features).build(arguments));
        services.add(service);
        return service;
    }

    private JdbcTemplate database(String name) {
        return new JdbcTemplate(DatabaseUrl.dataSource(postgres.jdbcUrl(name)));
    }
}
