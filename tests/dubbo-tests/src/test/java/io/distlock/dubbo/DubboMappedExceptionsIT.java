package io.distlock.dubbo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.dubbo.LedgerApplication.Transactions;
import io.distlock.spring.settings.ApplicationProblems;
import io.distlock.txn.DistributedTransaction;
import java.net.SocketException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.ServiceConfig;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

/** Providers whose filter maps exceptions to error codes: {@code stock} with joined connections, and {@code account} with JTA, which needs Spring Boot 4. */
@Timeout(300)
class DubboMappedExceptionsIT {

    private static final Map<String, ConfigurableApplicationContext> services = new HashMap<>();
    private static Deployment deployment;

    private final String id = UUID.randomUUID().toString();

    public interface Steps {
        String run(String steps, String id);
    }

    @BeforeAll
    static void deploy() throws SocketException {
        deployment = new Deployment();
        start(
                "account",
                "distlock.txn.xa.enabled=" + !SpringBootVersion.getVersion().startsWith("3."));
        start("stock");
        start("order");
    }

    @AfterAll
    static void stop() {
        try (Deployment servers = deployment) {
            services.values().forEach(ConfigurableApplicationContext::close);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "stock,write",
        "stock,write undone",
        "stock,audit-before write",
        "stock,try",
        "stock,write-returning read",
        "account,write-returning",
        "stock,write-as-mybatis no-match-as-mybatis",
        "account,write-as-mybatis no-match",
        "account,write",
        "account,read try"
    })
    void remainingWorkRollsBack(String service, String steps) {
        assertRollsBack(export(service, "dubbo", "error-codes"), steps);
    }

    @ParameterizedTest
    @ValueSource(strings = {"error-codes", "default,error-codes", "-default,error-codes"})
    void positionOfTheFilterDoesNotMatter(String filters) {
        assertRollsBack(export("stock", "tri", filters), "write");
    }

    @ParameterizedTest
    @CsvSource({
        "stock,read",
        "stock,lock",
        "stock,no-match",
        "stock,no-match-as-mybatis",
        "stock,lookup",
        "stock,audit-before undone",
        "stock,audit-before read",
        "stock,undone audit-after",
        "account,read",
        "account,lock",
        "account,no-match",
        "account,no-match-as-mybatis",
        "account,audit-before read",
        "account,read audit-after"
    })
    void methodThatLeavesNoWorkCommits(String service, String steps) {
        placeOrder(export(service, "dubbo", "error-codes"), steps);

        assertThat(deployment.booked(id)).containsExactly("order");
    }

    @ParameterizedTest
    @CsvSource({"undone", "lock undone"})
    void methodWhoseOnlyWriteIsUndoneRollsBack(String steps) {
        assertRollsBack(export("stock", "dubbo", "error-codes"), steps);
    }

    @ParameterizedTest
    @MethodSource("providersThatKeepTheirWrites")
    void noRollbackForOnTheServiceMethodCommits(String service, Class<? extends Steps> type) {
        placeOrder(export(service, "dubbo", "error-codes", bean(service, type)), "write");

        assertThat(deployment.booked(id)).containsExactlyInAnyOrder("order", service);
    }

    static Stream<Arguments> providersThatKeepTheirWrites() {
        return Stream.of("stock", "account").flatMap(service -> Stream.of(KeepsLocally.class, KeepsDistributed.class)
                .map(type -> Arguments.of(service, type)));
    }

    @Test
    void noRollbackForAnotherExceptionRollsBack() {
        assertRollsBack(export("stock", "dubbo", "error-codes", bean("stock", KeepsForAnother.class)), "write");
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void rollbackNamesTheSettingThatKeepsTheWrites(CapturedOutput output) {
        assertRollsBack(export("stock", "dubbo", "error-codes"), "write");

        assertThat(output).contains("filter=\"-distlock-partial-work\"", "sold out");
    }

    @Test
    void serviceWithoutTheFilterKeepsItsWrites() {
        placeOrder(export("stock", "dubbo", "error-codes,-distlock-partial-work"), "write");

        assertThat(deployment.booked(id)).containsExactlyInAnyOrder("order", "stock");
    }

    @ParameterizedTest
    @ValueSource(strings = {"stock", "account"})
    void asynchronousProviderRollsBack(String service) {
        Steps provider = export(service, "dubbo", "error-codes");

        assertThatThrownBy(() -> placeOrder(provider, "write async"))
                .hasMessageContaining("responds on another thread");

        assertThat(deployment.booked(id)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "stock,no-match-uncounted",
        "stock,no-match-returning read",
        "account,no-match-uncounted",
        "account,no-match-returning"
    })
    void updateWithoutACountIsRejected(String service, String steps) {
        long before = reportsOf(service);

        assertRollsBack(export(service, "dubbo", "error-codes"), steps);

        assertThat(reportsOf(service)).isEqualTo(before + 1);
    }

    /** The response of a further service does not say whether its statements have matched a row. */
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void writeOfAFurtherServiceIsRejected(CapturedOutput output) {
        assertRollsBack(export("stock", "dubbo", "error-codes"), "call");

        assertThat(output).contains(CallProblem.MAPPED_FAILURE.tag());
    }

    private static long reportsOf(String service) {
        LongAdder reports = new LongAdder();
        ApplicationProblems.of(services.get(service).getBeanFactory())
                .counts()
                .observe((key, count) -> reports.add(key.problem() == CallProblem.MAPPED_FAILURE ? count : 0));
        return reports.sum();
    }

    private void assertRollsBack(Steps provider, String steps) {
        assertThatThrownBy(() -> placeOrder(provider, steps)).isInstanceOf(UnexpectedRollbackException.class);
        assertThat(deployment.booked(id)).isEmpty();
    }

    private void placeOrder(Steps provider, String steps) {
        ConfigurableApplicationContext order = services.get("order");
        order.getBean(Transactions.class).run(() -> {
            order.getBean(JdbcTemplate.class).update("INSERT INTO entry VALUES (?)", id);
            assertThat(provider.run(steps, id)).isEqualTo("sold out");
        });
    }

    private static Steps bean(String service, Class<? extends Steps> type) {
        return services.get(service).getBeanFactory().createBean(type);
    }

    private Steps export(String name, String protocol, String filters) {
        return export(name, protocol, filters, new FailingProvider(services.get(name)));
    }

    private Steps export(String name, String protocol, String filters, Steps provider) {
        var service = new ServiceConfig<Steps>(services.get(name).getBean(ModuleModel.class));
        service.setInterface(Steps.class);
        service.setRef(provider);
        service.setGroup(id);
        service.setFilter(filters);
        service.setRegister(false);
        service.export();
        var reference = new ReferenceConfig<Steps>(services.get("order").getBean(ModuleModel.class));
        reference.setInterface(Steps.class);
        reference.setGroup(id);
        reference.setScope("remote");
        reference.setUrl(deployment.url(name, protocol));
        reference.setProvidedBy(name);
        return reference.get();
    }

    private static void start(String name, String... settings) {
        ConfigurableApplicationContext service = new SpringApplication(
                        LedgerApplication.class, FailingProvider.Reservations.class)
                .run(deployment.arguments(name, settings));
        services.put(name, service);
        JdbcTemplate jdbc = service.getBean(JdbcTemplate.class);
        jdbc.execute("INSERT INTO entry VALUES ('a row to lock')");
    }

    public static class Provider implements Steps {

        @Autowired
        private ApplicationContext context;

        @Override
        public String run(String steps, String id) {
            return new FailingProvider(context).run(steps, id);
        }
    }

    public static class KeepsLocally extends Provider {

        @Override
        @Transactional(noRollbackFor = IllegalArgumentException.class)
        public String run(String steps, String id) {
            return super.run(steps, id);
        }
    }

    public static class KeepsDistributed extends Provider {

        @Override
        @DistributedTransaction(noRollbackFor = IllegalArgumentException.class)
        public String run(String steps, String id) {
            return super.run(steps, id);
        }
    }

    /** Without a transaction of its own, only the filter can roll its write back. */
    public static class KeepsForAnother extends Provider {

        @Override
        @Transactional(propagation = Propagation.SUPPORTS, noRollbackFor = IllegalStateException.class)
        public String run(String steps, String id) {
            return super.run(steps, id);
        }
    }
}
