package io.distlock.txn.autoconfigure.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.mockito.Mockito.mock;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.SqlRecords;
import io.distlock.devservers.StoredRecords;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.spring.expression.ExpressionVariable;
import io.distlock.txn.IdempotencyKeyReusedException;
import io.distlock.txn.InvalidIdempotencyKeyException;
import io.distlock.txn.RequestInProgressException;
import io.distlock.txn.autoconfigure.ServiceDatabase;
import io.distlock.txn.autoconfigure.idempotency.Shop.Order;
import io.distlock.txn.autoconfigure.idempotency.Shop.Receipt;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.security.Principal;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.oauth2.core.ClaimAccessor;
import org.springframework.security.oauth2.core.DefaultOAuth2AuthenticatedPrincipal;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Idempotent methods in local transactions. Each test has an empty database. */
abstract class IdempotentContract {

    private static final Order TEA = new Order("tea 茶 🍵", 1);
    private static final String WAITING = "distlock.txn.idempotency.wait-time=2m";

    private final ServiceDatabase database = createDatabase();
    private final JdbcTemplate jdbc = database.jdbc();
    private final List<String> statements = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> tenant = new AtomicReference<>("north");
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    IdempotencyAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class))
            .withBean(DataSource.class, () -> new RecordingDataSource(DatabaseUrl.dataSource(database.url())))
            .withBean("tenant", ExpressionVariable.class, () -> tenant::get)
            .withBean(MeterRegistry.class, () -> meters)
            .withUserConfiguration(MyBatis.class, Shop.class)
            .withPropertyValues(
                    "spring.application.name=orders",
                    "distlock.initialize-schema=always",
                    "distlock.txn.idempotency.enabled=true");

    abstract ServiceDatabase createDatabase();

    @BeforeEach
    void createTables() {
        jdbc.execute("CREATE TABLE placed (item VARCHAR(50))");
    }

    @AfterEach
    void clear() {
        threads.shutdownNow();
        SecurityContextHolder.clearContext();
    }

    @Test
    void repeatReturnsTheFirstResultAlsoAfterARestart() {
        for (int start = 0; start < 2; start++) {
            runner.run(context -> {
                Shop shop = context.getBean(Shop.class);

                assertThat(shop.place("a", TEA)).isEqualTo(new Receipt(1, TEA.item()));
                assertThat(shop.place("a", TEA)).isEqualTo(new Receipt(1, TEA.item()));
            });
        }

        assertThat(count("placed")).isOne();
        assertThat(calls("executed")).isOne();
        assertThat(calls("replayed")).isEqualTo(3);
    }

    @Test
    void firstCallAddsTwoStatementsAndNoConnection() {
        runner.run(context -> {
            statements.clear();

            context.getBean(Shop.class).place("a", TEA);

            String completion = database.url().startsWith("jdbc:postgresql") ? "INSERT" : "UPDATE";
            assertThat(statements).containsExactly("connect", "INSERT", "INSERT", completion, "commit");
        });
    }

    @Test
    void keysDifferByCaseTenantAndService() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            List.of("a", "A", "a ", "a").forEach(shop::placeWithMyBatis);
            tenant.set("south");
            shop.placeWithMyBatis("a");
        });
        runner.withPropertyValues("spring.application.name=billing")
                .run(context -> context.getBean(Shop.class).placeWithMyBatis("a"));

        assertThat(count("placed")).isEqualTo(5);
    }

    @Test
    void genericAndNullResultsAreRestored() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.list("a", false);
            shop.list("b", true);

            assertThat(shop.list("a", false)).containsExactly(new Receipt(1, "tea"));
            assertThat(shop.list("b", true)).isNull();
            assertThat(shop.runs()).isEqualTo(2);
        });
    }

    @Test
    void entityIsStoredAsItIsCommitted() {
        jdbc.execute("CREATE TABLE counter (id INT PRIMARY KEY, hits INT, updates INT)");
        jdbc.execute("INSERT INTO counter VALUES (1, 0, 0)");

        runner.withUserConfiguration(Jpa.class).run(context -> {
            Shop shop = context.getBean(Shop.class);
            Shop.Counter first = shop.hit("a");

            assertThat(first.updates).isOne();
            assertThat(shop.hit("a")).usingRecursiveComparison().isEqualTo(first);
            assertThat(jdbc.queryForObject("SELECT hits FROM counter", Integer.class))
                    .isOne();
        });
    }

    @Test
    void repeatRunsAfterARollbackOfTheCaller() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
                shop.placeWithMyBatis("a");
                shop.placeWithMyBatis("a");
                assertThat(context.getBean(JdbcTemplate.class).queryForList("SELECT * FROM placed"))
                        .hasSize(1);
                status.setRollbackOnly();
            });
            assertThat(count("distlock_txn_request")).isZero();

            shop.placeWithMyBatis("a");

            assertThat(count("placed")).isOne();
        });
    }

    @Test
    void repeatSeesACommitThatIsNewerThanItsSnapshot() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);

            context.getBean(TransactionTemplate.class).executeWithoutResult(status -> {
                context.getBean(JdbcTemplate.class).queryForList("SELECT * FROM distlock_txn_request");
                CompletableFuture.runAsync(() -> shop.placeWithMyBatis("a"), threads)
                        .join();
                shop.placeWithMyBatis("a");
            });

            assertThat(count("placed")).isOne();
        });
    }

    @Test
    void checkedExceptionStoresNothingAndLeavesTheKeyFree() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.setAction(Shop.failingChecked());
            assertThatThrownBy(() -> shop.place("a", TEA)).isInstanceOf(IOException.class);
            assertThat(count("placed")).isZero();

            shop.setAction(() -> "done");
            shop.place("a", TEA);

            assertThat(count("placed")).isOne();
        });
    }

    @Test
    void callThatCommitsDespiteAnExceptionIsNotRepeated() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.setAction(() -> {
                throw new IllegalArgumentException("declined");
            });
            assertThatThrownBy(() -> shop.place("a", TEA)).isInstanceOf(IllegalArgumentException.class);

            assertThatThrownBy(() -> shop.place("a", TEA))
                    .isInstanceOf(IdempotencyKeyReusedException.class)
                    .hasMessageContaining("noRollbackFor");
            assertThat(count("placed")).isOne();
        });
    }

    @Test
    void otherArgumentsAndOtherPrincipalsAreRejected() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            authenticate("alice");
            shop.place("secret-key", TEA);

            assertThatThrownBy(() -> shop.place("secret-key", new Order(TEA.item(), 2)))
                    .isInstanceOf(IdempotencyKeyReusedException.class)
                    .hasMessageNotContainingAny("secret-key", "tea");
            authenticate("bob");
            assertThatThrownBy(() -> shop.place("secret-key", TEA)).isInstanceOf(IdempotencyKeyReusedException.class);
            SecurityContextHolder.clearContext();
            assertThatThrownBy(() -> shop.place("secret-key", TEA)).isInstanceOf(IdempotencyKeyReusedException.class);
            authenticate("alice");
            assertThat(shop.place("secret-key", TEA).number()).isOne();
            assertThat(calls("rejected")).isEqualTo(3);
        });
    }

    @Test
    void missingPartOfAConcatenatedKeyIsRejected() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.placeWithJoinedKey(Map.of("id", "a"));
            shop.placeWithJoinedKey(Map.of("id", "a"));

            assertThatThrownBy(() -> shop.placeWithJoinedKey(Map.of()))
                    .isInstanceOf(InvalidIdempotencyKeyException.class);
            assertThatThrownBy(() -> shop.placeWithJoinedKey(Map.of("id", "")))
                    .isInstanceOf(InvalidIdempotencyKeyException.class);
            assertThat(count("placed")).isOne();
        });
    }

    @Test
    void otherSubtypeWithTheSameFieldsIsRejected() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.handle("a", new Shop.Deposit(5));

            assertThat(shop.handle("a", new Shop.Deposit(5))).isOne();
            assertThatThrownBy(() -> shop.handle("a", new Shop.Withdrawal(5)))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void principalWithoutANameIsRejected() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);

            for (Principal user : List.<Principal>of(mock(Principal.class), () -> "", () -> " ")) {
                assertThatThrownBy(() -> shop.runFor("a", user))
                        .hasMessageContaining(IdempotencyProblem.UNNAMED_PRINCIPAL.tag());
            }

            assertThat(shop.runFor("a", () -> "alice")).isOne();
        });
    }

    @Test
    void usersOfTwoIssuersWithOneSubjectDiffer() {
        Function<String, Map<String, Object>> claims = issuer -> Map.of("sub", "ann", "iss", issuer);
        Function<String, ClaimAccessor> token = issuer -> () -> claims.apply(issuer);
        List<Function<String, Authentication>> forms = List.of(
                issuer -> new TestingAuthenticationToken(
                        new DefaultOAuth2AuthenticatedPrincipal(claims.apply(issuer), List.of()), ""),
                issuer -> new TestingAuthenticationToken("ann", token.apply(issuer)));
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            for (Function<String, Authentication> form : forms) {
                String key = "key-" + shop.runs();
                SecurityContextHolder.getContext().setAuthentication(form.apply("https://north.example"));
                Receipt first = shop.place(key, TEA);
                int number = shop.runFor(key, form.apply("https://north.example"));

                assertThat(shop.place(key, TEA)).isEqualTo(first);
                assertThat(shop.runFor(key, form.apply("https://north.example")))
                        .isEqualTo(number);
                assertThatThrownBy(() -> shop.runFor(key, form.apply("https://south.example")))
                        .isInstanceOf(IdempotencyKeyReusedException.class);
                SecurityContextHolder.getContext().setAuthentication(form.apply("https://south.example"));
                assertThatThrownBy(() -> shop.place(key, TEA)).isInstanceOf(IdempotencyKeyReusedException.class);
            }
        });
    }

    @Test
    void userWithoutAnIssuerDiffersFromOneWithAnIssuer() {
        ClaimAccessor token = () -> Map.of("iss", "https://north.example");
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.runFor("a", () -> "ann");

            assertThatThrownBy(() -> shop.runFor("a", new TestingAuthenticationToken("ann", token)))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void referencesToOtherEntitiesAreOtherArguments() {
        runner.withUserConfiguration(Jpa.class).run(context -> {
            Shop shop = context.getBean(Shop.class);
            try (EntityManager entities =
                    context.getBean(EntityManagerFactory.class).createEntityManager()) {
                shop.runWith("a", entities.getReference(Shop.Counter.class, 1));

                assertThatThrownBy(() -> shop.runWith("a", entities.getReference(Shop.Counter.class, 2)))
                        .isInstanceOf(IdempotencyKeyReusedException.class);
            }
        });
    }

    @Test
    void keyExpressionThatFailsOnNullIsAnInvalidKey() {
        runner.run(
                context -> assertThatThrownBy(() -> context.getBean(Shop.class).runTrimmed(null))
                        .isInstanceOf(InvalidIdempotencyKeyException.class)
                        .hasMessageContaining("#key.trim()"));
    }

    /** Hibernate does not flush such a transaction, and H2 accepts the record in it. */
    @Test
    void readOnlyTransactionOfTheCallerRecordsNothing() {
        jdbc.execute("CREATE TABLE counter (id INT PRIMARY KEY, hits INT, updates INT)");
        jdbc.execute("INSERT INTO counter VALUES (1, 0, 0)");

        runner.withUserConfiguration(Jpa.class).run(context -> {
            Shop shop = context.getBean(Shop.class);
            TransactionTemplate reading = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            reading.setReadOnly(true);

            Throwable failure = catchThrowable(() -> reading.executeWithoutResult(status -> shop.hit("a")));
            shop.hit("a");

            assertThat(jdbc.queryForObject("SELECT hits FROM counter", Integer.class))
                    .isOne();
            assertThat(failure).hasMessageContaining(IdempotencyProblem.READ_ONLY_TRANSACTION.tag());
        });
    }

    @Test
    void otherSubtypeInAListIsRejected() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.handleAll("a", List.of(new Shop.Deposit(5)));

            assertThat(shop.handleAll("a", new ArrayList<>(List.of(new Shop.Deposit(5)))))
                    .isOne();
            assertThatThrownBy(() -> shop.handleAll("a", List.of(new Shop.Withdrawal(5))))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void otherClassOfAnUntypedArgumentIsRejected() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.runWith("a", new Shop.Deposit(5));

            assertThat(shop.runWith("a", new Shop.Deposit(5))).isOne();
            assertThatThrownBy(() -> shop.runWith("a", new Shop.Withdrawal(5)))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    /** A handler can pass its user to a thread without a security context. */
    @Test
    void userArgumentCountsIfTheThreadHasNoPrincipal() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.runAs("a", new User("alice", "", List.of()));

            assertThat(shop.runAs("a", new User("alice", "", List.of()))).isOne();
            assertThatThrownBy(() -> shop.runAs("a", new User("bob", "", List.of())))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void secondPrincipalArgumentCounts() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.invite("a", () -> "alice", () -> "bob");

            assertThat(shop.invite("a", () -> "alice", () -> "bob")).isOne();
            assertThatThrownBy(() -> shop.invite("a", () -> "alice", () -> "carol"))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void authenticationArgumentWithoutANameIsReported() {
        class Customer {}
        Principal user = new TestingAuthenticationToken(new Customer(), "");

        runner.run(
                context -> assertThatThrownBy(() -> context.getBean(Shop.class).runFor("a", user))
                        .hasMessageContaining("AuthenticatedPrincipal"));
    }

    @Test
    void missingOperandWithinACompositeKeyIsRejected() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);

            assertThat(shop.runWithJoinedPart(7)).isEqualTo(shop.runWithJoinedPart(7));
            assertThatThrownBy(() -> shop.runWithJoinedPart(null)).isInstanceOf(InvalidIdempotencyKeyException.class);
        });
    }

    @Test
    void operandWithoutItsOwnTextIsRejected() {
        class OrderId {}
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);

            Throwable failure = catchThrowable(() -> {
                shop.runWithJoinedPart(new OrderId());
                shop.runWithJoinedPart(new OrderId());
            });

            assertThat(shop.runs()).isZero();
            assertThat(failure).hasMessageContainingAll("OrderId", "toString()");
        });
    }

    @Test
    void maskedElementsAndConvertedFieldsCount() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.runWith("a", new Shop.Cards("1", List.of("1")));

            assertThatThrownBy(() -> shop.runWith("a", new Shop.Cards("2", List.of("1"))))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
            assertThatThrownBy(() -> shop.runWith("a", new Shop.Cards("1", List.of("2"))))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void invalidKeyAndOversizedResultCommitNothing() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);

            for (String key : new String[] {null, "", " ", "k".repeat(256)}) {
                assertThatThrownBy(() -> shop.place(key, TEA)).isInstanceOf(InvalidIdempotencyKeyException.class);
            }
            assertThatThrownBy(() -> shop.place("k".repeat(255), new Order("x".repeat(20_000), 1)))
                    .hasMessageContaining("The result of 'place' exceeds 16384 characters")
                    .hasNoCause();
            assertThat(count("placed")).isZero();
            assertThat(count("distlock_txn_request")).isZero();
        });
    }

    @Test
    void largeArgumentIsAcceptedAndComparedInFull() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            String large = "x".repeat(5_000_000);

            assertThat(shop.runWith("a", large + "1")).isOne();
            assertThat(shop.runWith("a", large + "1")).isOne();
            assertThatThrownBy(() -> shop.runWith("a", large + "2")).isInstanceOf(IdempotencyKeyReusedException.class);
        });
    }

    @Test
    void repeatOfARunningCallIsRejectedAfterTheWaitTime() {
        runner.withPropertyValues("distlock.txn.idempotency.wait-time=1s").run(context -> {
            Shop shop = context.getBean(Shop.class);
            CountDownLatch release = new CountDownLatch(1);
            shop.setAction(() -> release.await(TestTimeout.SECONDS, TimeUnit.SECONDS));
            Future<Receipt> first = threads.submit(() -> shop.place("a", TEA));
            await().atMost(TestTimeout.LIMIT).until(() -> shop.runs() == 1);

            assertThatThrownBy(() -> shop.place("a", TEA)).isInstanceOf(RequestInProgressException.class);
            release.countDown();

            assertThat(first.get()).isEqualTo(shop.place("a", TEA));
        });
    }

    /** The first call to run fails, so that the waiting ones compete for its key. */
    @Test
    void concurrentRepeatsTakeEffectOnce() {
        runner.withPropertyValues(WAITING).run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.setAction(() -> {
                if (shop.runs() == 1) {
                    throw new UnsupportedOperationException();
                }
                return "done";
            });
            List<Callable<Receipt>> clients = new ArrayList<>();
            IntStream.range(0, 8).forEach(client -> clients.add(() -> placeUntilAnswered(shop)));

            Set<Receipt> answers = new HashSet<>();
            for (Future<Receipt> answer : threads.invokeAll(clients)) {
                answers.add(answer.get());
            }

            assertThat(answers).containsExactly(new Receipt(2, TEA.item()));
            assertThat(count("placed")).isOne();
        });
    }

    @Test
    void expiredKeyRunsAgainBeforeItIsDeleted() {
        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            shop.place("a", TEA);
            jdbc.update("UPDATE distlock_txn_request SET expires_at = '2020-01-01 00:00:00'");

            assertThat(shop.place("a", new Order("jam", 1))).isEqualTo(new Receipt(2, "jam"));
            assertThat(shop.place("a", new Order("jam", 1))).isEqualTo(new Receipt(2, "jam"));
        });
    }

    @Test
    void cleanupDeletesABacklogAndKeepsLiveRecords() {
        runner.run(context -> context.getBean(Shop.class).place("a", TEA));
        jdbc.execute("INSERT INTO distlock_txn_request VALUES "
                + String.join(
                        ", ",
                        IntStream.range(0, 2500)
                                .mapToObj("('%d', 'old', '', NULL, '2020-01-01 00:00:00')"::formatted)
                                .toList()));

        runner.withPropertyValues("distlock.txn.idempotency.retention=1s").run(context -> {
            await().atMost(TestTimeout.LIMIT).until(() -> count("distlock_txn_request") == 1);

            assertThat(context.getBean(Shop.class).place("a", TEA).number()).isOne();
            assertThat(context.getBean(Shop.class).runs()).isZero();
        });
    }

    /** Later versions must replay this row. */
    @Test
    void recordsOfTheReleasedFormatAreReplayed() {
        StoredRecords released = releasedRequests();
        jdbc.execute("DROP TABLE IF EXISTS distlock_txn_request");
        SqlRecords.load(database.dataSource(), released);
        jdbc.update("UPDATE distlock_txn_request SET expires_at = '2099-01-01 00:00:00'");

        runner.run(context -> {
            Shop shop = context.getBean(Shop.class);
            sendRecordedRequests(shop);

            authenticate("alice");
            assertThatThrownBy(() -> shop.place("a", new Order(TEA.item(), 2)))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
            authenticate("bob");
            assertThatThrownBy(() -> shop.place("a", TEA)).isInstanceOf(IdempotencyKeyReusedException.class);
            SecurityContextHolder.clearContext();
            assertThatThrownBy(() -> shop.handle("a", new Shop.Withdrawal(5)))
                    .isInstanceOf(IdempotencyKeyReusedException.class);
            assertThat(shop.runs()).isZero();
            assertThat(database.requests().form()).isEqualTo(released.form());
        });
    }

    @Test
    void recordsAreWrittenInTheReleasedFormatWithTheirUser() {
        List<String> written = writeRequests().form();

        assertThat(written).allMatch(row -> row.contains(",\"user\":"));
        assertThat(written.stream().map(row -> row.replaceAll(",\"user\":\"[^\"]*\"", "")))
                .containsExactlyInAnyOrderElementsOf(releasedRequests().form());
    }

    private StoredRecords releasedRequests() {
        return StoredRecords.released(1, "requests-" + database.platform(), this::writeRequests);
    }

    private StoredRecords writeRequests() {
        runner.run(context -> sendRecordedRequests(context.getBean(Shop.class)));
        return database.requests();
    }

    private static void sendRecordedRequests(Shop shop) throws Exception {
        authenticate("alice");
        assertThat(shop.place("a", TEA)).isEqualTo(new Receipt(1, TEA.item()));
        SecurityContextHolder.clearContext();
        assertThat(shop.list("a", false)).containsExactly(new Receipt(2, "tea"));
        assertThat(shop.list("b", true)).isNull();
        assertThat(shop.handle("a", new Shop.Deposit(5))).isEqualTo(4);
        assertThat(shop.runFor("a", () -> "carol")).isEqualTo(5);
        shop.placeWithMyBatis("a");
    }

    @Test
    void missingTableFailsStartupWithItsScript() {
        runner.withPropertyValues("distlock.initialize-schema=never")
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("needs the table distlock_txn_request"));
    }

    private static Receipt placeUntilAnswered(Shop shop) {
        return await().atMost(TestTimeout.LIMIT)
                .pollInSameThread()
                .ignoreExceptionsMatching(
                        e -> e instanceof RequestInProgressException || e instanceof UnsupportedOperationException)
                .until(() -> shop.place("a", TEA), Objects::nonNull);
    }

    private static void authenticate(String name) {
        SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken(name, ""));
    }

    private int count(String table) {
        return Objects.requireNonNull(jdbc.queryForObject("SELECT count(*) FROM " + table, Integer.class));
    }

    private double calls(String result) {
        return meters.counter("distlock.idempotency.calls", "name", "place", "result", result)
                .count();
    }

    @Configuration(proxyBeanMethods = false)
    static class MyBatis {

        @Bean
        Shop.Orders mapper(DataSource dataSource) throws Exception {
            SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
            factory.setDataSource(dataSource);
            SqlSessionTemplate sessions = new SqlSessionTemplate(Objects.requireNonNull(factory.getObject()));
            sessions.getConfiguration().addMapper(Shop.Orders.class);
            return sessions.getMapper(Shop.Orders.class);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Jpa {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(dataSource);
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            factory.setManagedTypes(PersistenceManagedTypes.of(Shop.Counter.class.getName()));
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(ObjectProvider<EntityManagerFactory> factory) {
            return new JpaTransactionManager(factory.getObject());
        }
    }

    /** Records connections, commits and the first word of each prepared statement. */
    private final class RecordingDataSource extends DelegatingDataSource {

        RecordingDataSource(DataSource target) {
            super(target);
        }

        @Override
        public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            statements.add("connect");
            return (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                        switch (method.getName()) {
                            case "prepareStatement" -> statements.add(((String) arguments[0]).split(" ", 2)[0]);
                            case "createStatement", "commit" -> statements.add(method.getName());
                            default -> {}
                        }
                        try {
                            return method.getName().equals("equals")
                                    ? System.identityHashCode(proxy) == System.identityHashCode(arguments[0])
                                    : method.invoke(connection, arguments);
                        } catch (InvocationTargetException e) {
                            throw Objects.requireNonNull(e.getCause());
                        }
                    });
        }
    }
}
