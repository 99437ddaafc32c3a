package io.distlock.microservices.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Problem;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.microservices.pairs.Cell.Mode;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.client.RestClient;

/** A running instance of {@link Features} in one mode. */
final class FeatureService {

    private final String name;
    private final ConfigurableApplicationContext context;
    private final JdbcClient database;
    private final RestClient client;
    private final Set<Problem> problems = ConcurrentHashMap.newKeySet();

    FeatureService(Cluster cluster, String name, Mode mode) {
        this.name = name;
        this.database = cluster.jdbc(name);
        database.sql("CREATE TABLE entry (id VARCHAR(80))").update();
        this.context = cluster.start(
                name,
                Features.class,
                (mode == Mode.JOINED_CONNECTIONS ? ServiceMode.JOINED : ServiceMode.JTA).configuration(),
                "distlock.txn.xa.enabled=" + (mode == Mode.JTA),
                "distlock.txn.messages.enabled=true",
                "distlock.txn.idempotency.enabled=true");
        this.client = bean(RestClient.Builder.class).build();
        ApplicationProblems.of(context).counts().observe((key, count) -> problems.add(key.problem()));
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    Features.Methods methods() {
        return bean(Features.Methods.class);
    }

    /** The problems that were reported since the set was cleared. */
    Set<Problem> problems() {
        return problems;
    }

    String script(Runnable work) {
        return bean(Features.Scripts.class).add(work);
    }

    void call(FeatureService other, Runnable handler) {
        client.post()
                .uri("http://{service}/scripts/{name}", other.name, other.script(handler))
                .retrieve()
                .toBodilessEntity();
    }

    void step(Runnable attempt, Runnable confirm, Runnable cancel) {
        bean(Features.Steps.class).attempt(new Features.Phases(script(attempt), script(confirm), script(cancel)));
    }

    void afterCommit(Runnable reaction) {
        methods().readOnly(() -> context.publishEvent(new Features.Event(reaction)));
    }

    void insert(String id) {
        methods().transactional(() -> bean(JdbcClient.class)
                .sql("INSERT INTO entry VALUES (?)")
                .param(id)
                .update());
    }

    int rows(String id) {
        return database.sql("SELECT COUNT(*) FROM entry WHERE id = ?")
                .param(id)
                .query(Integer.class)
                .single();
    }

    /** Waits until no step and no message is pending, so that what is missing cannot arrive later. */
    void awaitBranches() {
        Cluster.eventually(() -> assertThat(database.sql(
                                "SELECT participant, state FROM distlock_txn_branch WHERE state NOT IN ('CONFIRMED', 'CANCELLED', 'REFUSED')"
                                        + " UNION ALL SELECT participant, 'SENDING' FROM distlock_txn_message")
                        .query()
                        .listOfRows())
                .isEmpty());
    }
}
