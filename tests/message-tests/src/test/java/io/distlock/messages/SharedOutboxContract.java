package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.MessageProblem;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

/** One instance stores messages without ever delivering one, and an instance with another broker address delivers them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
abstract class SharedOutboxContract {

    private TestBroker first;
    private TestBroker second;
    private Deployment deployment;

    abstract TestBroker startBroker(String cluster);

    @BeforeAll
    void start() {
        first = startBroker("blue");
        second = startBroker("green");
        deployment = new Deployment();
    }

    @AfterAll
    void stop() {
        deployment.close();
        second.close();
        first.close();
    }

    @ParameterizedTest
    @CsvSource({"true, true", "false, true", "true, false"})
    void onlyAnotherClusterIsReported(boolean isOrdered, boolean isOther, CapturedOutput output) {
        String destination = "shared-%s-%s".formatted(isOrdered, isOther);
        TestBroker target = isOther ? second : first;
        target.declare(destination);
        List<String> sent = store(destination, isOrdered);

        ConfigurableApplicationContext delivering =
                instance(target.arguments(target.network().port()), isOrdered);
        try {
            await().atMost(TestTimeout.LIMIT)
                    .until(() -> storedRows(isOrdered).noneMatch(row -> row.contains(destination)));
        } finally {
            delivering.close();
        }

        assertThat(target.received(destination))
                .extracting(TestBroker.Received::id)
                .containsAll(sent);
        assertThat(output.getAll()
                        .lines()
                        .filter(line -> line.contains(MessageProblem.OTHER_CLUSTER.tag())
                                && sent.stream().anyMatch(line::contains)))
                .hasSize(isOther ? 1 : 0);
        assertThat(output).as("the defaults of Spring Boot skip nothing").doesNotContain("withTemplate()");
    }

    /** Sends until a message names its cluster, and then once more. */
    private List<String> store(String destination, boolean isOrdered) {
        List<String> sent = new ArrayList<>();
        try (ConfigurableApplicationContext context = instance(first.arguments(first.port()), isOrdered)) {
            context.getBean("transactionalMessagesOutbox", SmartLifecycle.class).stop();
            Runnable send = () -> context.getBean(TransactionTemplate.class)
                    .executeWithoutResult(status -> sent.add(context.getBean(TransactionalMessages.class)
                            .send(Shop.message(context.getEnvironment(), destination, "body"))));
            await().atMost(TestTimeout.LIMIT).pollInSameThread().until(() -> {
                send.run();
                return storedRows(isOrdered).anyMatch(row -> row.contains("\"cluster\":"));
            });
            send.run();
        }
        return sent;
    }

    private Stream<String> storedRows(boolean isOrdered) {
        JdbcClient database = deployment.database(Deployment.ORDER);
        String table = isOrdered ? "distlock_txn_message" : "distlock_txn_branch";
        return database.sql("SELECT * FROM " + table).query().listOfRows().stream()
                .map(Object::toString);
    }

    private ConfigurableApplicationContext instance(List<String> broker, boolean isOrdered) {
        return Shop.start(
                deployment.arguments(Deployment.ORDER, broker, "--distlock.txn.messages.ordered=" + isOrdered));
    }
}
