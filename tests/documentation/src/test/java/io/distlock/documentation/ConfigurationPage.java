package io.distlock.documentation;

import java.util.List;
import java.util.function.Predicate;
import org.springframework.boot.configurationmetadata.ConfigurationMetadataProperty;

/** The page of all properties, written from their metadata. */
final class ConfigurationPage {

    private static final String HEAD =
            """
            # Configuration

            This page is generated from the starters' configuration metadata, which also provides IDE completion.
            For context, see [locks](../locks/guide.md), [transactions](distributed-transaction.md), [JTA](../transactions/jta.md)
            and [consensus](../locks/consensus.md).
            Write durations as `5s`, `500ms` or ISO-8601. A number other than `0` [needs its unit](problems.md#configduration-without-unit).
            Booleans accept `true`/`false`, `yes`/`no`, `on`/`off` and `1`/`0`; empty means the default. Comma-separated values
            also accept YAML lists. A [misspelled property](problems.md#configunknown-property) fails startup, and any
            [other unknown one](problems.md#configunused-property) logs a warning.

            ## What most applications set

            | Property | Purpose |
            |---|---|
            | `distlock.initialize-schema` | `always` creates distlock's tables. Leave it unset if a migration does |
            | `distlock.store` | Where locks are kept, if that is not Redis |
            | `distlock.lease-time`, `distlock.wait-time` | How long a crashed holder keeps a lock, and how long callers wait for one |
            | `distlock.txn.services`, `distlock.txn.secret` | The services that share transactions, with XA on their own pools, and the secret that signs their calls |
            | `distlock.txn.lock-wait` | How long a distributed transaction waits for a row |
            | `distlock.txn.idempotency.enabled`, `distlock.txn.messages.enabled` | Enable `@Idempotent` and transactional messages |
            | `distlock.strict` | `false` turns [rejections](problems.md#strict-mode) into warnings, to list all problems in one run |

            Two names are easy to misread. `distlock.txn.xa.enabled` switches to [JTA](../transactions/jta.md), and XA does not need it. `distlock.txn.http.services` lists
            services without making your pools join.
            """;

    private static final String MAP = "java.util.Map<java.lang.String,";

    private ConfigurationPage() {}

    static String of(List<ConfigurationMetadataProperty> properties) {
        return HEAD
                + section(
                        "Locks",
                        properties,
                        id -> isOurs(id) && !isTransaction(id) && !isConsensus(id) && !isDiagnostics(id))
                + section("Transactions", properties, id -> isOurs(id) && isTransaction(id))
                + section("Consensus", properties, id -> isOurs(id) && isConsensus(id))
                + section("Problems", properties, ConfigurationPage::isDiagnostics)
                + section("Actuator", properties, id -> !isOurs(id));
    }

    private static boolean isOurs(String id) {
        return id.startsWith("distlock.");
    }

    private static boolean isTransaction(String id) {
        return id.startsWith("distlock.txn.");
    }

    private static boolean isDiagnostics(String id) {
        return id.startsWith("distlock.diagnostics.");
    }

    private static boolean isConsensus(String id) {
        return id.startsWith("distlock.consensus.");
    }

    private static String section(
            String title, List<ConfigurationMetadataProperty> properties, Predicate<String> belongs) {
        StringBuilder section =
                new StringBuilder("\n## " + title + "\n\n| Property | Default | Description |\n|---|---|---|\n");
        properties.stream()
                .filter(property -> belongs.test(property.getId()))
                .forEach(property -> section.append("| `%s` | %s | %s |\n"
                        .formatted(name(property), defaultValue(property), description(property))));
        return section.toString();
    }

    private static String name(ConfigurationMetadataProperty property) {
        return property.getId() + (isByName(property) ? ".<name>" : "");
    }

    private static boolean isByName(ConfigurationMetadataProperty property) {
        return property.getType() != null && property.getType().startsWith(MAP);
    }

    /** What can be set of each by its name, which the metadata do not tell. */
    private static String parts(ConfigurationMetadataProperty property) {
        if (!isByName(property)) {
            return "";
        }
        String type =
                property.getType().substring(MAP.length(), property.getType().length() - 1);
        List<String> parts = NestedProperties.of(type);
        return parts.isEmpty() ? "" : " Attributes: `." + String.join("`, `.", parts) + "`.";
    }

    private static String defaultValue(ConfigurationMetadataProperty property) {
        Object value = property.getDefaultValue();
        return value == null || value.toString().isEmpty() ? "" : "`" + value + "`";
    }

    private static String description(ConfigurationMetadataProperty property) {
        String description = property.getDescription();
        if (description == null) {
            throw new IllegalStateException(property.getId() + " has no description: give it one where it is declared");
        }
        return description.replace("\n", " ").replace("|", "\\|") + parts(property);
    }
}
