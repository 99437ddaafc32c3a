package io.distlock.txn.autoconfigure;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;

/** The database of a service with a service log, for tests of stored formats. Immutable. */
public record ServiceDatabase(String platform, String url) {

    public static final String SERVICE = "orders";

    private static final String LOG = "distlock_txn_service_";

    /** Creates an empty database, in memory if the platform is H2. */
    public static ServiceDatabase create(DatabaseServer server, String platform) {
        String name = "released_" + UUID.randomUUID().toString().replace("-", "");
        if (platform.equals("h2")) {
            return new ServiceDatabase(platform, "jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1");
        }
        server.createDatabase(name);
        return new ServiceDatabase(platform, server.jdbcUrl(name));
    }

    public DataSource dataSource() {
        return DatabaseUrl.dataSource(url);
    }

    public JdbcTemplate jdbc() {
        return new JdbcTemplate(dataSource());
    }

    /** An instance of the service, which creates missing tables. */
    public ApplicationContextRunner instance() {
        ApplicationContextRunner runner = new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withPropertyValues(
                        "test.bare=true",
                        "spring.application.name=" + SERVICE,
                        "spring.datasource.url=" + url,
                        "spring.datasource.hikari.minimum-idle=1",
                        "distlock.initialize-schema=always",
                        "distlock.txn.timeout=2m",
                        "distlock.txn.recovery.patience=1h",
                        "distlock.txn.recovery.interval=200ms",
                        "distlock.txn.log.scope=service",
                        "distlock.txn.log.jdbc.lease=2m",
                        "distlock.txn.log.jdbc.step-timeout=1m",
                        "distlock.txn.http.enabled=true",
                        "distlock.txn.http.services=" + SERVICE,
                        "distlock.txn.http.clock-skew=0s",
                        "distlock.txn.http.secret=a-secret-for-tests-of-32-bytes-or-more");
        return platform.equals("postgresql")
                ? runner.withPropertyValues("spring.datasource.username=postgres")
                : runner;
    }

    /** Reads the service log, with a fixed host name and process id. */
    public StoredRecords log() {
        StoredRecords read = SqlRecords.of(
                script("decision-log").replace("distlock_txn_", LOG),
                dataSource(),
                LOG + "log",
                LOG + "owner",
                LOG + "lease",
                LOG + "decision");
        return new StoredRecords(
                read.writtenMillis(),
                read.lines().stream()
                        .map(line -> line.replaceAll(SERVICE + "@[^'\"]+:[0-9]+", SERVICE + "@host-1:4711"))
                        .toList());
    }

    public StoredRecords branches() {
        return SqlRecords.of(script("branch"), dataSource(), "distlock_txn_branch");
    }

    public StoredRecords requests() {
        return SqlRecords.of(script("request"), dataSource(), "distlock_txn_request");
    }

    private String script(String name) {
        try {
            return new ClassPathResource("io/distlock/txn/%s-%s.sql".formatted(name, platform))
                    .getContentAsString(StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
                "org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration"
            })
    static class Application {}
}
