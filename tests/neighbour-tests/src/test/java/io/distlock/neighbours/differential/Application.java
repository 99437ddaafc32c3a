package io.distlock.neighbours.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A running application, which checks after each piece of work that its thread and its pools are as they were. */
final class Application implements AutoCloseable {

    private static final List<String> JDBC = List.of(
            "org.springframework.boot.autoconfigure.",
            "org.springframework.boot.jdbc.",
            "org.springframework.boot.transaction.",
            "org.springframework.boot.health.",
            "org.mybatis.");
    private static final List<String> JPA_AND_METRICS =
            List.of("org.springframework.boot.hibernate.", "org.springframework.boot.micrometer.metrics.");

    private final ConfigurableApplicationContext context;
    private final Databases databases;
    private final List<String> routes;
    private final List<String> sessions;

    private List<String> driverCalls = List.of();

    Application(Class<?> stack, boolean hasDistlock, Databases databases, List<String> routes) {
        this.databases = databases;
        this.routes = routes;
        this.context = new SpringApplicationBuilder(stack, Services.class, AutoConfigured.class)
                .web(WebApplicationType.NONE)
                .initializers(starting -> starting.getBeanFactory().registerSingleton("urls", databases.urls()))
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.application.name=order",
                        "spring.autoconfigure.exclude=" + excluded(stack, hasDistlock),
                        "spring.datasource.url=" + databases.urls().main(),
                        "spring.datasource.driver-class-name=" + RecordingDriver.class.getName(),
                        "spring.datasource.hikari.pool-name=application",
                        "spring.datasource.hikari.maximum-pool-size=" + Stacks.POOL_SIZE,
                        "spring.datasource.hikari.data-source-properties[%s]=%s"
                                .formatted(Stacks.DRIVER_SETTING, Stacks.DRIVER_VALUE),
                        "logging.level.org.hibernate=off",
                        "logging.level.org.springframework.batch=off",
                        "logging.level.com.alibaba.druid=off",
                        "logging.level.io.distlock.problems.joined=warn",
                        "distlock.initialize-schema=always",
                        "distlock.txn.services=order, stock",
                        "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more",
                        "distlock.txn.timeout=100s")
                .properties(
                        Stacks.USER == null
                                ? new String[0]
                                : new String[] {"spring.datasource.username=" + Stacks.USER})
                .run();
        this.sessions = sessions();
        // A manager asks for the default read-only mode only once.
        new Work(context).with(template -> template.setReadOnly(true), status -> {});
    }

    Outcome run(Consumer<Work> code) {
        Work work = new Work(context);
        driverCalls = RecordingDriver.callsOf(() -> work.attempt(() -> code.accept(work)));

        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
        assertThat(TransactionSynchronizationManager.isSynchronizationActive()).isFalse();
        assertThat(sessions()).isEqualTo(sessions);
        return work.outcome(databases.takeRows());
    }

    /** Those of the last run. */
    List<String> driverCalls() {
        return driverCalls;
    }

    @Override
    public void close() {
        context.close();
    }

    private List<String> sessions() {
        List<String> all = new ArrayList<>();
        routes.forEach(
                route -> Work.routed(route, () -> all.addAll(Databases.sessionsOf(context.getBean(DataSource.class)))));
        return all;
    }

    /** The class path has many other libraries, which would only slow the start. */
    private static String excluded(Class<?> stack, boolean hasDistlock) {
        List<String> included = Stream.of(
                        JDBC,
                        stack.equals(Stacks.BootWithJpa.class) ? JPA_AND_METRICS : List.<String>of(),
                        hasDistlock ? List.of("io.distlock.txn.", "io.distlock.spring.") : List.<String>of())
                .flatMap(List::stream)
                .toList();
        return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> included.stream().noneMatch(name::startsWith))
                .collect(Collectors.joining(","));
    }

    @EnableAutoConfiguration
    static class AutoConfigured {}
}
