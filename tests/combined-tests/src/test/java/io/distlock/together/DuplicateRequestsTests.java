package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.test.autoconfigure.AutoConfigureTestLocks;
import io.distlock.spring.expression.ExpressionVariable;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import jakarta.servlet.http.HttpServletRequest;
import java.security.Principal;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.stereotype.Service;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** The examples of the page on duplicate requests. */
@SpringBootTest(
        webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT,
        properties = {
            "distlock.txn.log.type=jdbc",
            "distlock.txn.idempotency.enabled=true",
            "spring.datasource.hikari.connection-init-sql=CREATE TABLE IF NOT EXISTS payment (id UUID, account VARCHAR(50), amount INT)"
        })
@AutoConfigureTestLocks
@DirtiesContext // while it is open, its tracing adds to the log context of other tests
class DuplicateRequestsTests {

    @LocalServerPort
    private int port;

    @Autowired
    private JdbcClient jdbc;

    @Autowired
    private PaymentService payments;

    @Autowired
    private Forms forms;

    @Test
    void repeatGetsTheSameResponse() {
        ResponseEntity<String> first = post("repeated", new Payment("repeated", 30));

        assertThat(first.getStatusCode().value()).isEqualTo(200);
        assertThat(first.getHeaders().getFirst("Idempotent-Replayed")).isNull();
        ResponseEntity<String> repeat = post("repeated", new Payment("repeated", 30));
        assertThat(repeat.getBody()).isEqualTo(first.getBody());
        assertThat(repeat.getHeaders().getFirst("Idempotent-Replayed")).isEqualTo("true");
        assertThat(paymentsOf("repeated")).isOne();
    }

    @Test
    void mistakesHaveTheStatusesOfTheDraft(@Autowired TransactionTemplate transactions) {
        Payment payment = new Payment("mistakes", 30);

        ResponseEntity<String> meanwhile = transactions.execute(status -> {
            payments.pay("running", payment);
            return post("running", payment);
        });

        assertThat(meanwhile.getStatusCode().value()).isEqualTo(409);
        assertThat(meanwhile.getHeaders().getFirst("Retry-After")).isEqualTo("1");
        assertThat(post("running", new Payment("mistakes", 31)).getStatusCode().value())
                .isEqualTo(422);
        assertThat(post(null, payment).getStatusCode().value()).isEqualTo(400);
        assertThat(post("k".repeat(256), payment).getStatusCode().value()).isEqualTo(400);
        assertThat(paymentsOf("mistakes")).isOne();
    }

    @Test
    void lockAndDistributedTransactionSurroundTheRecord() {
        Stream<CompletableFuture<Receipt>> calls = Stream.generate(
                () -> CompletableFuture.supplyAsync(() -> forms.payLocked("key", new Payment("locked", 1))))
                .limit(4)
                .toList()
                .stream();

        assertThat(calls.map(CompletableFuture::join).distinct()).hasSize(1);
        assertThat(paymentsOf("locked")).isOne();
    }

    @Test
    void payloadMayChangeAndKeyMayBeMissing() {
        Payment payment = new Payment("webhook", 1);

        payments.receive(new Webhook("event", 1, payment));
        payments.receive(new Webhook("event", 2, payment));
        payments.topUp(null, payment);

        assertThat(paymentsOf("webhook")).isEqualTo(2);
    }

    @Test
    void doubleSubmitOfOneUserIsRejected() {
        signIn("alice");
        forms.submit(new Payment("form", 1));

        assertThatThrownBy(() -> forms.submit(new Payment("form", 1))).isInstanceOf(LockNotAcquiredException.class);
        signIn("bob");
        forms.submit(new Payment("form", 1));
        assertThat(paymentsOf("form")).isEqualTo(2);
    }

    @Test
    void correctedFormIsProcessed() {
        signIn("carol");
        forms.submit(new Payment("corrected", -1));

        forms.submit(new Payment("corrected", 1));

        assertThat(paymentsOf("corrected")).isEqualTo(2);
    }

    private static void signIn(String user) {
        MockHttpServletRequest request = new MockHttpServletRequest();
        request.setRemoteUser(user);
        request.setUserPrincipal((Principal) () -> user);
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(request));
    }

    private ResponseEntity<String> post(@Nullable String key, Payment payment) {
        return RestClient.create()
                .post()
                .uri("http://127.0.0.1:%d/payments".formatted(port))
                .headers(headers ->
                        headers.addAll("Idempotency-Key", Stream.ofNullable(key).toList()))
                .body(payment)
                .retrieve()
                .onStatus(status -> true, (request, response) -> {})
                .toEntity(String.class);
    }

    private int paymentsOf(String account) {
        return jdbc.sql("SELECT count(*) FROM payment WHERE account = ?")
                .param(account)
                .query(Integer.class)
                .single();
    }

    record Payment(String account, int amount) {}

    record Receipt(UUID id, int amount) {}

    record Webhook(String id, int attempt, Payment payment) {}

    @Service
    static class PaymentService {

        private final JdbcClient jdbc;

        PaymentService(JdbcClient jdbc) {
            this.jdbc = jdbc;
        }

        @Idempotent(name = "pay", key = "#requestId")
        @Transactional
        public Receipt pay(String requestId, Payment payment) {
            UUID id = UUID.randomUUID();
            jdbc.sql("INSERT INTO payment (id, account, amount) VALUES (?, ?, ?)")
                    .params(id, payment.account(), payment.amount())
                    .update();
            return new Receipt(id, payment.amount());
        }

        @Idempotent(name = "webhook", key = "#event.id", compare = "#event.payment")
        @Transactional
        public void receive(Webhook event) {
            insert(event.payment());
        }

        @Idempotent(name = "top-up", key = "#requestId", condition = "#requestId != null")
        @Transactional
        public void topUp(@Nullable String requestId, Payment payment) {
            insert(payment);
        }

        private void insert(Payment payment) {
            jdbc.sql("INSERT INTO payment (account, amount) VALUES (?, ?)")
                    .params(payment.account(), payment.amount())
                    .update();
        }
    }

    @RestController
    static class PaymentController {

        private final PaymentService payments;

        PaymentController(PaymentService payments) {
            this.payments = payments;
        }

        @PostMapping("/payments")
        Receipt pay(@RequestHeader("Idempotency-Key") String requestId, @RequestBody Payment payment) {
            return payments.pay(requestId, payment);
        }
    }

    static class Forms {

        @Autowired
        private PaymentService payments;

        @DistributedLock(name = "account", key = "#payment.account", waitTime = "2m")
        @Idempotent(name = "pay-locked", key = "#requestId")
        @DistributedTransaction
        @Transactional
        public Receipt payLocked(String requestId, Payment payment) {
            return payments.pay(UUID.randomUUID().toString(), payment);
        }

        @DistributedLock(
                name = "submit-payment",
                key = "#user + ':' + #payment.account + ':' + #payment.amount",
                waitTime = "0s",
                minHoldTime = "${forms.repeat-after:1m}")
        public void submit(Payment payment) {
            payments.pay(UUID.randomUUID().toString(), payment);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({PaymentService.class, PaymentController.class, Forms.class})
    static class Application {

        @Bean
        ExpressionVariable user(HttpServletRequest request) {
            return request::getRemoteUser;
        }
    }
}
