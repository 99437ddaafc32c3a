package io.distlock.deployed;

import io.distlock.consensus.Register;
import io.distlock.consensus.RegisterKey;
import io.distlock.devservers.TestTimeout;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.LockRequest;
import io.distlock.lock.autoconfigure.LockLostEvent;
import io.distlock.lock.leader.LeaderElector;
import io.distlock.lock.leader.LeadershipListener;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.postgresql.ssl.WrappedFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Looks for a class path resource in each kind of callback, and prints the result. The property {@code scenario} selects its work. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({CallbackApplication.Shop.class, CallbackApplication.Payments.class})
public class CallbackApplication {

    private static final Map<String, CompletableFuture<Boolean>> CALLS = new ConcurrentHashMap<>();

    public static void main(String[] arguments) {
        try (ConfigurableApplicationContext context = SpringApplication.run(CallbackApplication.class, arguments)) {
            Shop shop = context.getBean(Shop.class);
            switch (context.getEnvironment().getRequiredProperty("scenario")) {
                case "callbacks" -> {
                    locks(context.getBean(LockManager.class), shop);
                    leaders(context.getBean(LockManager.class));
                    registers(context.getBean(Register.class));
                    transactions(shop);
                    shop.pay("interrupted", true);
                    await("the halt of the process");
                }
                case "recovery" -> await("confirm of interrupted");
                default -> transactions(shop);
            }
        }
    }

    private static void locks(LockManager locks, Shop shop) {
        LockRequest request = LockRequest.of("shop").withWaitTime(TestTimeout.LIMIT);
        LockHandle held = foreign(() -> locks.acquire(request));
        CompletableFuture<Boolean> method = foreign(shop::locked);
        CompletionStage<?> continuation = foreign(() -> locks.acquireAsync(request))
                .thenAccept(lock -> {
                    load("lock continuation");
                    lock.close();
                });
        foreign(held::release);
        method.join();
        continuation.toCompletableFuture().join();
        foreign(() -> locks.acquire(request.withMaxHoldTime(Duration.ofSeconds(1))))
                .onLost(lock -> load("loss listener"));
        await("loss listener");
        await("loss event");
    }

    /** The second term begins after a pause on the JDK's timer. */
    private static void leaders(LockManager locks) {
        try (LeaderElector elector = foreign(() -> LeaderElector.create(locks, LockRequest.of("leader")))) {
            AtomicInteger terms = new AtomicInteger();
            elector.addListener(new LeadershipListener() {
                @Override
                public void onStarted(LockHandle term) {
                    load("term " + terms.incrementAndGet());
                    term.releaseAsync();
                }

                @Override
                public void onStopped(LockHandle term) {
                    load("end of term");
                }
            });
            elector.start();
            await("term 2");
        }
    }

    /** A function runs on its caller's thread if the replies arrive first, so the foreign thread only starts the threads. */
    private static void registers(Register register) {
        foreign(() -> register.decide(RegisterKey.of("owner"), "shop"))
                .toCompletableFuture()
                .join();
        register.update(RegisterKey.of("shop"), value -> {
                    load("register function");
                    return Optional.of("open");
                })
                .thenRun(() -> load("register continuation"));
        await("register continuation");
    }

    private static void transactions(Shop shop) {
        foreign(() -> shop.pay("paid", true));
        await("confirm of paid");
        try {
            shop.pay("declined", false);
        } catch (CancellationException expected) {
            await("cancel of declined");
        }
        shop.call();
        await("after commit");
    }

    /** Calls distlock from a thread with the class loader of the common pool, so that distlock starts its threads from there. */
    private static <T> T foreign(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, task -> {
                    Thread thread = new Thread(task, "foreign");
                    thread.setContextClassLoader(ClassLoader.getSystemClassLoader());
                    thread.start();
                })
                .join();
    }

    private static void load(String callback) {
        boolean found = new ClassPathResource("io/distlock/deployed/CallbackApplication.class").exists();
        System.out.printf("%s %s on %s%n", found ? "FOUND in" : "MISSING in", callback, Thread.currentThread());
        callOf(callback).complete(true);
    }

    private static void await(String callback) {
        callOf(callback).join();
    }

    private static CompletableFuture<Boolean> callOf(String callback) {
        return CALLS.computeIfAbsent(callback, any -> new CompletableFuture<>());
    }

    @RestController
    static class Shop {

        private final Payments payments;
        private final JdbcTemplate jdbc;
        private final RestClient self;

        Shop(Payments payments, JdbcTemplate jdbc, RestClient.Builder clients, Environment environment) {
            this.payments = payments;
            this.jdbc = jdbc;
            this.self = clients.baseUrl("http://127.0.0.1:" + environment.getProperty("server.port"))
                    .build();
        }

        @DistributedLock(name = "shop", waitTime = "2m")
        public CompletableFuture<Boolean> locked() {
            load("locked method");
            return CompletableFuture.completedFuture(true);
        }

        @EventListener(LockLostEvent.class)
        public void lost() {
            load("loss event");
        }

        @DistributedTransaction
        public String pay(String payment, boolean succeeds) {
            payments.hold(payment);
            if (!succeeds) {
                throw new CancellationException();
            }
            return payment;
        }

        @DistributedTransaction
        public void call() {
            self.post().uri("/sales").retrieve().toBodilessEntity();
        }

        @PostMapping("/sales")
        @Transactional
        public void sell() {
            load("called handler");
            jdbc.update("INSERT INTO sale VALUES (1)");
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    load("after commit");
                }
            });
        }
    }

    @TccParticipant("payments")
    static class Payments {

        private volatile String held = "";

        @Try
        public void hold(String payment) {
            held = payment;
        }

        @Confirm
        public void confirm(String payment) {
            if (payment.equals("interrupted") && payment.equals(held)) {
                Runtime.getRuntime().halt(0);
            }
            load("confirm of " + payment);
        }

        @Cancel
        public void cancel(String payment) {
            load("cancel of " + payment);
        }
    }

    /** The driver creates it for each connection, on the thread that would also read a certificate from the class path. */
    public static final class DriverSockets extends WrappedFactory {

        public DriverSockets() {
            load("driver");
        }

        @Override
        public Socket createSocket() {
            return new Socket();
        }
    }
}
