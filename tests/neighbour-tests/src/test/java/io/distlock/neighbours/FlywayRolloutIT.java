package io.distlock.neighbours;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.ManualMigration;
import io.distlock.devservers.PostgresServer;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Deploys two releases of a service with the users, migrations and configuration from the manual's rollout page. */
class FlywayRolloutIT {

    private static final String ROLLOUT = "services/rollout.md";
    private static final Pattern SQL = Pattern.compile("(?s)```sql\n(.*?)```");
    private static final Pattern YAML = Pattern.compile("(?s)```yaml\n(.*?)```");
    private static final Pattern REVOKE = Pattern.compile("`(REVOKE .*?)`");

    @Test
    void ownerMigratesWhileTheApplicationCannotChangeTheHistory(@TempDir Path home) throws Exception {
        try (PostgresServer server = PostgresServer.start(Map.of("max_prepared_transactions", "10"))) {
            String url = server.jdbcUrl("stock_db");
            JdbcTemplate owner = new JdbcTemplate(DatabaseUrl.dataSource(url + "?user=stock_owner&password=change-me"));
            snippets(ROLLOUT, SQL).get(0).lines().forEach(new JdbcTemplate(server.dataSource())::execute);
            owner.execute(snippets(ROLLOUT, SQL).get(1));
            Path migrations = ManualMigration.create(ROLLOUT, TransactionCoordinator.class, home)
                    .getParent();
            Files.writeString(migrations.resolve("V1__shop.sql"), "CREATE TABLE sale (n SERIAL)");
            ApplicationContextRunner stock = service(url, migrations);

            stock.run(context -> commit(context, "INSERT INTO sale VALUES (DEFAULT)"));
            owner.execute(snippets(ROLLOUT, REVOKE).get(0));
            Files.writeString(migrations.resolve("V3__refund.sql"), "CREATE TABLE refund (n INT)");

            stock.run(context -> {
                commit(context, "INSERT INTO refund SELECT n FROM sale");
                assertThatThrownBy(() -> commit(context, "DELETE FROM flyway_schema_history"))
                        .hasStackTraceContaining("permission denied for table flyway_schema_history");
            });
            assertThat(owner.queryForList("SELECT n FROM refund", Integer.class))
                    .containsExactly(1);
        }
    }

    private static ApplicationContextRunner service(String url, Path migrations) throws IOException {
        byte[] yaml = snippets(ROLLOUT, YAML).get(0).getBytes(UTF_8);
        PropertySource<?> manual = new YamlPropertySourceLoader()
                .load(ROLLOUT, new ByteArrayResource(yaml))
                .get(0);
        return new ApplicationContextRunner()
                .withUserConfiguration(JdbcApplication.class)
                .withInitializer(
                        context -> context.getEnvironment().getPropertySources().addLast(manual))
                .withPropertyValues(
                        "DB_PASSWORD=change-me",
                        "DB_OWNER_PASSWORD=change-me",
                        "DISTLOCK_SECRET=a-secret-for-tests-of-32-bytes-or-more",
                        "distlock.store=memory",
                        "spring.datasource.url=" + url,
                        "spring.flyway.locations=filesystem:" + migrations,
                        "spring.liquibase.enabled=false",
                        "spring.data.jdbc.repositories.enabled=false",
                        "spring.data.redis.repositories.enabled=false");
    }

    private static void commit(ApplicationContext context, String sql) throws Exception {
        JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
        context.getBean(TransactionCoordinator.class).execute(TransactionOptions.of("write"), () -> jdbc.update(sql));
    }

    private static List<String> snippets(String page, Pattern pattern) throws IOException {
        return pattern.matcher(Files.readString(Path.of("../../docs", page)))
                .results()
                .map(snippet -> snippet.group(1))
                .toList();
    }
}
