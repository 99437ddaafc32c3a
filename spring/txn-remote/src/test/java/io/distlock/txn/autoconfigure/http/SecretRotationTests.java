package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.BranchId;
import io.distlock.txn.Outcome;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.log.memory.MemoryDecisionLog;
import io.distlock.txn.log.memory.MemoryDecisions;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteParticipant;
import io.distlock.txn.spi.DecisionLog;
import io.distlock.txn.transport.CommandSender;
import io.distlock.txn.transport.ServiceBranches;
import java.net.URI;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** The rotation of docs/reference/service-calls.md. During each deployment, instances of two consecutive steps call each other. */
@Tag("slow")
class SecretRotationTests {

    private static final String FIRST = Pod.SECRET;
    private static final String SECOND = "the second secret, of at least 32 bytes";
    private static final String THIRD = "the third secret, of at least 32 bytes";
    private static final BranchId BRANCH =
            new BranchId(TransactionId.parse("00000000000000a1-00000000000000b2-1f"), "2", "http:stock");

    enum Step {
        SINGLE_SECRET("secret=" + FIRST),
        ADD_NEW("keys.old=" + FIRST, "keys.new=" + SECOND, "signing-key=old"),
        SIGN_WITH_NEW("keys.old=" + FIRST, "keys.new=" + SECOND, "signing-key=new"),
        REMOVE_OLD("keys.new=" + SECOND, "signing-key=new"),
        NEXT_ROTATION("keys.old=" + SECOND, "keys.new=" + THIRD, "signing-key=old"),
        SINGLE_SECRET_AGAIN("secret=" + SECOND);

        private final String settings;

        Step(String... settings) {
            this.settings = String.join("\n", settings);
        }
    }

    private final MemoryDecisions decisions = new MemoryDecisions(new SecureRandom());

    @ParameterizedTest
    @CsvSource({
        "SINGLE_SECRET, ADD_NEW",
        "ADD_NEW, SIGN_WITH_NEW",
        "SIGN_WITH_NEW, REMOVE_OLD",
        "REMOVE_OLD, NEXT_ROTATION",
        "REMOVE_OLD, SINGLE_SECRET_AGAIN"
    })
    void callsAndCommandsSucceedDuringEachDeployment(Step before, Step after) {
        assertCalls(before, after);
        assertCalls(after, before);
    }

    @Test
    void removedSecretIsRejected() {
        service("stock", Step.REMOVE_OLD)
                .run(stock -> assertThat(stock.getBean(ServiceBranches.class).execute(status("default")))
                        .returns(401, RemoteCalls.Answer::status));
    }

    @ParameterizedTest
    @CsvSource({"SINGLE_SECRET, default", "ADD_NEW, old", "SIGN_WITH_NEW, new"})
    void requestNamesTheSigningKey(Step step, String id) {
        order(step, command -> new RemoteCalls.Answer(401, List.of()))
                .run(order -> assertThat(call(order, begin(order)).context()).contains(";k=%s;".formatted(id)));
    }

    @ParameterizedTest
    @CsvSource({"default", "old", "new"})
    void secretVerifiesUnderAnyIdAndTheResponseNamesTheSigningKey(String id) {
        service("stock", Step.ADD_NEW).run(stock -> {
            ServiceBranches branches = stock.getBean(ServiceBranches.class);
            String context = Signer.sign(
                    "Distlock-Transaction",
                    "v=1;k=%s;tx=%s;br=1;to=stock;at=%d;ms=3600000;n=%022d"
                            .formatted(id, begin(stock).id(), Instant.now().toEpochMilli(), 1),
                    "");

            assertThat(handle(branches, context).vote().orElseThrow()).contains(";k=old;");
            assertThat(branches.execute(status(id)).outcomes().get(0)).contains(";k=old;");
        });
    }

    private static ServiceBranches.Handled handle(ServiceBranches branches, String context) {
        return branches.handle("reserve", List.of(context), List.of(), () -> true);
    }

    private void assertCalls(Step caller, Step callee) {
        service("stock", callee).run(stock -> {
            ServiceBranches branches = stock.getBean(ServiceBranches.class);
            order(caller, branches::execute).run(order -> {
                Transaction transaction = begin(order);
                BranchCall call = call(order, transaction);

                ServiceBranches.Handled handled = CompletableFuture.supplyAsync(() -> handle(branches, call.context()))
                        .get();
                call.responded(200, handled.vote().stream().toList(), List.of());

                assertThat(handled.failure()).isEmpty();
                assertThat(transaction.commit()).isInstanceOf(Outcome.Committed.class);
                stockOf(order).rollback(BRANCH);
            });
        });
    }

    private static RemoteCalls.Order status(String keyId) {
        String path = "/txn/branches/" + BRANCH.transaction() + "/2.0471193";
        String body =
                "v=1;k=%s;to=stock;at=%d;n=%022d".formatted(keyId, Instant.now().toEpochMilli(), 2);
        return new RemoteCalls.Order("GET", path, Signer.sign("Distlock-Command", body, "GET " + path));
    }

    private static Transaction begin(ApplicationContext service) {
        return service.getBean(TransactionCoordinator.class)
                .begin(TransactionOptions.of("order").withTimeout(TestTimeout.NEVER));
    }

    private static BranchCall call(ApplicationContext order, Transaction transaction) {
        return order.getBean(BranchCaller.class)
                .open(
                        new OutgoingRequest("POST", URI.create("http://stock"), Optional.empty()),
                        Optional.of(CallOrigin.of(transaction)))
                .orElseThrow();
    }

    private static RemoteParticipant stockOf(ApplicationContext order) {
        return order.getBean(HttpParticipants.class).participants().iterator().next();
    }

    private ApplicationContextRunner order(Step step, Function<RemoteCalls.Order, RemoteCalls.Answer> stock) {
        return service("order", step)
                .withPropertyValues("distlock.txn.http.services=stock")
                .withBean(CommandSender.class, () -> new CommandSender() {
                    @Override
                    public boolean reaches(String service) {
                        return true;
                    }

                    @Override
                    public RemoteCalls.Answer send(String service, RemoteCalls.Order command, Duration timeout) {
                        return stock.apply(command);
                    }
                });
    }

    private ApplicationContextRunner service(String name, Step step) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DistributedTransactionAutoConfiguration.class,
                        DistributedTransactionAdviceAutoConfiguration.class,
                        HttpBranchAutoConfiguration.class))
                .withBean(
                        "shared",
                        DecisionLog.class,
                        () -> new MemoryDecisionLog(decisions, name, InstantSource.system()))
                .withPropertyValues(
                        "spring.application.name=" + name,
                        "distlock.txn.log.type=shared",
                        "distlock.txn.shutdown-timeout=10ms")
                .withPropertyValues(Stream.concat(Stream.of("enabled=true", "validity=2m"), step.settings.lines())
                        .map(setting -> "distlock.txn.http." + setting)
                        .toArray(String[]::new));
    }
}
