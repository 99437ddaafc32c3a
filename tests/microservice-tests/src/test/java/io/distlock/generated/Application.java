package io.distlock.generated;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.incoming.BranchWatcher;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ObjectUtils;
import org.springframework.web.client.RestClient;

/** A running web application with a single request thread. Confined to the test's thread. */
final class Application implements AutoCloseable {

    /** The class path has many other libraries, which would only slow the start. */
    private static final String WEB =
            "org.springframework.boot.(autoconfigure|jdbc|transaction|health|tomcat|servlet|web.server)\\..*";

    private static final String PERSISTENCE = "|org.springframework.boot.hibernate.*|org.mybatis.*";
    private static final String DISTLOCK = "|io.distlock.(txn|spring).*";

    private static final String SERVICES = "distlock.txn.services=order, stock";
    private static final String SECRET = "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more";
    private static final String LOG = "distlock.txn.log.jdbc.data-source=east";

    final ConfigurableApplicationContext context;

    private Application(SpringApplicationBuilder builder, String name, String included) {
        String excluded = ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(candidate -> !candidate.matches(included))
                .collect(Collectors.joining(","));
        context = builder.sources(Web.class)
                .properties(
                        "spring.config.name=none",
                        "spring.main.banner-mode=off",
                        "spring.jpa.open-in-view=false",
                        "logging.level.org.mybatis=error",
                        "logging.level.root=warn",
                        "spring.application.name=" + name,
                        "spring.autoconfigure.exclude=" + excluded,
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "server.shutdown=immediate",
                        "server.tomcat.threads.max=1",
                        "server.tomcat.threads.min-spare=1",
                        "logging.level.org.hibernate=off",
                        "logging.level.com.zaxxer.hikari.pool.ProxyConnection=error",
                        "distlock.initialize-schema=always",
                        // Runs are sequential, so a statement can only wait for its own branch, which never ends first.
                        "distlock.txn.lock-wait=1s",
                        // Their session locks guard no rows.
                        "distlock.diagnostics.warn=joined.session-lock-released,joined.second-connection-commit,calls.undone-work",
                        "distlock.txn.timeout=100s")
                .run();
    }

    static Application withoutDistlock(DatabaseServer server) {
        return new Application(runningPrograms(new Databases(server, "alone", false)), "alone", WEB + PERSISTENCE);
    }

    static Application service(DatabaseServer server, int callerPort) {
        return new Application(
                runningPrograms(new Databases(server, "stock", false))
                        .properties(
                                SERVICES,
                                SECRET,
                                LOG,
                                "distlock.txn.http.targets.order.url=http://127.0.0.1:" + callerPort),
                "stock",
                WEB + PERSISTENCE + DISTLOCK);
    }

    static Application caller(DatabaseServer server, int port, Application service) {
        return new Application(
                new SpringApplicationBuilder()
                        .initializers(starting ->
                                TestPropertyValues.of("server.port=" + port).applyTo(starting))
                        .properties(
                                SERVICES,
                                SECRET,
                                "spring.datasource.url=" + server.jdbcUrl(),
                                "spring.datasource.username=" + Databases.USER,
                                "distlock.txn.http.targets.stock.url=" + service.url()),
                "order",
                WEB + DISTLOCK);
    }

    Databases databases() {
        return context.getBean(Databases.class);
    }

    void distributed(Runnable code) {
        context.getBean(Initiator.class).run(code);
    }

    /** Runs the code as the handler of an HTTP request from the client, and rethrows its exception. */
    void handle(Application client, Runnable code) {
        Handler handler = context.getBean(Handler.class);
        handler.code = code;
        handler.failure = null;
        try {
            client.context
                    .getBean(RestClient.class)
                    .post()
                    .uri(url() + "/program")
                    .retrieve()
                    .toBodilessEntity();
        } catch (RuntimeException e) {
            RuntimeException failure = handler.failure;
            throw failure != null ? failure : e;
        }
    }

    /** Waits for phase two, the callbacks of incoming calls, and the return of all connections. */
    void awaitIdle() {
        Awaitility.await("idle pools and no prepared branch")
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(TestTimeout.LIMIT)
                .until(() -> context.getBeanProvider(BranchWatcher.class).stream()
                                .allMatch(watcher ->
                                        ObjectUtils.isEmpty(ReflectionTestUtils.getField(watcher, "watches")))
                        && databases().areIdle());
    }

    @Override
    public void close() {
        context.getBeanProvider(Databases.class).ifAvailable(Databases::closeObservers);
        context.close();
    }

    private String url() {
        return "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port");
    }

    private static SpringApplicationBuilder runningPrograms(Databases databases) {
        return new SpringApplicationBuilder(Beans.class)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("databases", databases));
    }

    @EnableAutoConfiguration
    @Import({Initiator.class, Handler.class})
    static class Web {

        @Bean
        RestClient client() {
            return RestClient.builder()
                    .requestFactory(new SimpleClientHttpRequestFactory())
                    .build();
        }
    }

    static class Initiator {

        @DistributedTransaction
        public void run(Runnable code) {
            code.run();
        }
    }

    static class Handler extends HttpServlet {

        private static final long serialVersionUID = 1L;

        private transient volatile Runnable code = () -> {};
        private volatile @Nullable RuntimeException failure;

        @Override
        protected void doPost(HttpServletRequest request, HttpServletResponse response) {
            try {
                code.run();
            } catch (RuntimeException e) {
                failure = e;
                response.setStatus(HttpServletResponse.SC_INTERNAL_SERVER_ERROR);
            }
        }
    }
}
