package io.distlock.benchmarks.services.shop;

import jakarta.servlet.Filter;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/** Starts the three services of one contender in this JVM, and counts the HTTP requests that they receive. Thread-safe. */
public final class Deployment {

    public static final List<String> SERVICES = List.of("order", "stock", "account");
    public static final List<String> CALLEES = List.of("stock", "account");

    @EnableAutoConfiguration
    static class Service {

        @Bean
        FilterRegistrationBean<Filter> requestCounter(Deployment deployment) {
            FilterRegistrationBean<Filter> counter = new FilterRegistrationBean<>((request, response, chain) -> {
                deployment.requests.increment();
                chain.doFilter(request, response);
            });
            counter.setOrder(Ordered.HIGHEST_PRECEDENCE);
            return counter;
        }
    }

    private final String contender;
    private final int firstPort;
    private final String databasePrefix;
    private final String seataPort;
    private final List<String> publicPorts;
    private final LongAdder requests = new LongAdder();

    /**
     * Takes the command line from the driver: the contender, its first port, the start of its JDBC URLs, and the ports through which
     * clients reach Seata's server and each service.
     */
    public Deployment(String... arguments) {
        this.contender = arguments[0];
        this.firstPort = Integer.parseInt(arguments[1]);
        this.databasePrefix = arguments[2];
        this.seataPort = arguments[3];
        this.publicPorts = List.of(arguments).subList(4, arguments.length);
    }

    public String contender() {
        return contender;
    }

    public String url(String service) {
        return "http://127.0.0.1:" + publicPorts.get(SERVICES.indexOf(service));
    }

    public String seataAddress() {
        return "127.0.0.1:" + seataPort;
    }

    public String jdbcUrl(String database) {
        return databasePrefix + database;
    }

    public ApplicationContext start(String service, List<String> properties, Class<?>... beans) {
        return new SpringApplicationBuilder(Service.class, Tables.class)
                .sources(beans)
                .initializers(context -> context.getBeanFactory().registerSingleton("deployment", this))
                .properties(
                        "spring.application.name=" + service,
                        "server.address=127.0.0.1",
                        "server.port=" + port(service),
                        "server.tomcat.max-keep-alive-requests=-1",
                        "spring.main.banner-mode=off",
                        "logging.level.root=warn",
                        "spring.datasource.url=" + jdbcUrl(service),
                        "spring.datasource.username=postgres",
                        "spring.datasource.hikari.maximum-pool-size=20")
                .properties(properties.toArray(String[]::new))
                .run();
    }

    long requests() {
        return requests.sum();
    }

    private int port(String service) {
        return firstPort + SERVICES.indexOf(service);
    }
}
