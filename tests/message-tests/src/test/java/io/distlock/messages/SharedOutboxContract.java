package io.distlock.messages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.messaging.TransactionalMessages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.support.TransactionTemplate;

/** One instance stores messages without ever delivering one, and an instance with another broker address finds them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(OutputCaptureExtension.class)
abstract class SharedOutboxContract {

    TestBroker first;
    TestBroker second;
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

    @Test
    void anotherAddressOfTheSameClusterDelivers(CapturedOutput output) {
        int earlier = output.getAll().length();
        first.declare("same");
        List<String> sent = store("same");

        deliverThrough(first);

        assertThat(first.received("same")).extracting(TestBroker.Received::id).containsAll(sent);
        assertThat(output.getAll().substring(earlier)).doesNotContain("was stored for");
        assertThat(output).as("the defaults of Spring Boot skip nothing").doesNotContain("withTemplate()");
    }

    /** Runs an instance until it has delivered all messages. */
    void deliverThrough(TestBroker broker, String... settings) {
        runUntil(() -> storedRows().findAny().isEmpty(), broker, settings);
    }

    void runUntil(Callable<Boolean> condition, TestBroker broker, String... settings) {
        ConfigurableApplicationContext delivering =
                instance(broker.arguments(broker.network().port()), settings);
        try {
            await().atMost(TestTimeout.LIMIT).until(condition);
        } finally {
            delivering.close();
        }
    }

    /** Sends until a message names its cluster, and keeps only that one and another. */
    List<String> store(String destination) {
        List<String> sent = new ArrayList<>();
        try (ConfigurableApplicationContext context = instance(first.arguments(first.port()))) {
            context.getBean("transactionalMessagesOutbox", SmartLifecycle.class).stop();
            Runnable send = () -> context.getBean(TransactionTemplate.class)
                    .executeWithoutResult(status -> sent.add(context.getBean(TransactionalMessages.class)
                            .send(Shop.message(context.getEnvironment(), destination, "body"))));
            await().atMost(TestTimeout.LIMIT).pollInSameThread().until(() -> {
                sent.clear();
                deployment
                        .database(Deployment.ORDER)
                        .sql("DELETE FROM distlock_txn_message")
                        .update();
                send.run();
                return storedRows().anyMatch(row -> row.contains("\"cluster\":"));
            });
            send.run();
        }
        return sent;
    }

    Stream<String> storedRows() {
        JdbcClient database = deployment.database(Deployment.ORDER);
        return database.sql("SELECT * FROM distlock_txn_message").query().listOfRows().stream()
                .map(Object::toString);
    }

    private ConfigurableApplicationContext instance(List<String> broker, String... settings) {
        return Shop.start(deployment.arguments(Deployment.ORDER, broker, settings));
    }
}
