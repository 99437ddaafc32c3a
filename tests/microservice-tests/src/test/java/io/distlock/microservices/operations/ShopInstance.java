package io.distlock.microservices.operations;

import io.distlock.devservers.TcpProxy;
import io.distlock.devservers.TestTimeout;
import io.distlock.microservices.Cluster;
import io.distlock.microservices.ServiceMode;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.http.TargetAddresses;
import io.distlock.txn.recovery.Recovery;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.web.server.context.WebServerApplicationContext;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;

/** One instance of a service of a {@link Shop}: an application context with its own Tomcat, pools and coordinator. Thread-safe. */
final class ShopInstance {

    /** The rest of this module's class path would only slow the start. Resilience4j's registries keep their defaults. */
    private static final Pattern NEEDED = Pattern.compile("io[.]distlock[.]txn[.](?!.*(Grpc|Feign|WebClient)).*"
            + "|.*[.](Aop|Lifecycle|PropertyPlaceholder|ConfigurationProperties|Ssl|TomcatServletWebServer|DispatcherServlet"
            + "|WebMvc|HttpMessageConverters|RestClient|HttpClient|ImperativeHttpClient|DataSourceTransactionManager"
            + "|Transaction|Bulkhead|CircuitBreaker)AutoConfiguration");

    private static final List<String> EXCLUDED =
            ImportCandidates.load(AutoConfiguration.class, ShopInstance.class.getClassLoader()).getCandidates().stream()
                    .filter(NEEDED.asMatchPredicate().negate())
                    .toList();

    /** No order may fail because the machine is slow, and no timeout may resolve what the protocol has left behind. */
    private static final List<String> NEVER_EXPIRING = List.of(
            "distlock.txn.timeout",
            "distlock.txn.lock-wait",
            "distlock.txn.participants.timeout",
            "distlock.txn.log.jdbc.lease",
            "distlock.txn.log.jdbc.ride-timeout",
            "server.tomcat.connection-timeout",
            "spring.lifecycle.timeout-per-shutdown-phase");

    private final Shop shop;
    private final String service;
    private final Release release;
    private final Optional<TcpProxy> databaseLink;
    private final AtomicInteger begun = new AtomicInteger();
    private final AtomicInteger ended = new AtomicInteger();
    private final ConfigurableApplicationContext context;
    private final TomcatWebServer server;
    private final URI address;
    private volatile boolean disconnected;

    /**
     * The settings that deployments change.
     *
     * @param secrets the properties that configure them
     */
    record Release(Map<String, String> secrets, String role, boolean hasLedger, ServiceMode mode) {

        static Release of(String secret, ServiceMode mode) {
            return new Release(
                    Map.of("distlock.txn.http.secret", secret),
                    ShopDatabases.ADMINISTRATOR,
                    false,
                    mode.unlessOverridden());
        }

        Release withSecrets(Map<String, String> value) {
            return new Release(value, role, hasLedger, mode);
        }

        Release withRole(String value) {
            return new Release(secrets, value, hasLedger, mode);
        }

        Release withLedger() {
            return new Release(secrets, role, true, mode);
        }

        Release withOtherMode() {
            return new Release(secrets, role, hasLedger, mode.other().unlessOverridden());
        }
    }

    /** Starts an instance. With a link to the database server, it can {@link #crash}. */
    ShopInstance(Shop shop, String service, Release release, Optional<TcpProxy> databaseLink) {
        this.shop = shop;
        this.service = service;
        this.release = release;
        this.databaseLink = databaseLink;
        this.context = new SpringApplicationBuilder(
                        ShopServices.sourcesOf(service).toArray(Class<?>[]::new))
                .initializers(starting -> registerBeans(starting.getBeanFactory()))
                .properties(properties())
                .registerShutdownHook(false)
                .run();
        this.server = (TomcatWebServer) Objects.requireNonNull(((WebServerApplicationContext) context).getWebServer());
        this.address = Cluster.address(context);
    }

    String service() {
        return service;
    }

    Release release() {
        return release;
    }

    URI address() {
        return address;
    }

    ShopDatabases.Login login(String database) {
        ShopDatabases.Login direct = shop.databases().login(database, release.role());
        return databaseLink.map(direct::through).orElse(direct);
    }

    Recovery recovery() {
        return context.getBean(TransactionEngines.class).engine("").recovery();
    }

    void requestBegun() {
        begun.incrementAndGet();
    }

    void requestEnded() {
        ended.incrementAndGet();
    }

    /** Counts the requests that the load balancer has sent here and that have ended. */
    int served() {
        return ended.get();
    }

    boolean isIdle() {
        return ended.get() == begun.get();
    }

    boolean isListening() {
        return server.getTomcat().getService().findConnectors().length > 0;
    }

    /** Returns where a request of this instance to an address arrives. */
    URI route(URI to) {
        return disconnected ? shop.closedAddress() : to;
    }

    /** Cuts this instance off from the other services, in both directions. */
    void disconnect() {
        disconnected = true;
    }

    boolean isDisconnected() {
        return disconnected;
    }

    /** Cuts all connections without a shutdown. To the databases and the other services, the process has died. */
    void crash() {
        disconnect();
        databaseLink.orElseThrow().partition();
        server.stop();
    }

    /** Shuts down gracefully. A crashed instance gets its database back, so that it does not wait for it. */
    void stop() {
        databaseLink.ifPresent(TcpProxy::heal);
        context.close();
        databaseLink.ifPresent(TcpProxy::close);
    }

    @Override
    public String toString() {
        return "%s (%s) at %s".formatted(service, release.mode(), address);
    }

    private void registerBeans(SingletonBeanRegistry beans) {
        FilterRegistrationBean<?> traffic =
                new FilterRegistrationBean<>(shop.traffic().filterOf(this));
        traffic.setOrder(Ordered.HIGHEST_PRECEDENCE);
        beans.registerSingleton("traffic", traffic);
        beans.registerSingleton("shop", shop);
        beans.registerSingleton("instance", this);
        if (databaseLink.isPresent()) {
            beans.registerSingleton("addresses", (TargetAddresses) (target, base) -> route(shop.addressOf(target)));
        }
    }

    private Map<String, Object> properties() {
        Map<String, Object> properties = new HashMap<>(release.mode().properties());
        properties.putAll(release.secrets());
        properties.put(ShopServices.HAS_LEDGER, release.hasLedger());
        properties.put("spring.application.name", service);
        properties.put("spring.config.name", "none");
        properties.put("spring.autoconfigure.exclude", String.join(",", EXCLUDED));
        properties.put("spring.main.banner-mode", "off");
        properties.put("spring.cloud.inetutils.ignored-interfaces", ".*");
        properties.put("logging.level.root", "warn");
        properties.put("logging.level.org.apache.catalina.loader", "error");
        properties.put("server.address", "127.0.0.1");
        properties.put("server.port", 0);
        properties.put("spring.datasource.hikari.minimum-idle", 1);
        properties.put("distlock.initialize-schema", "always");

        NEVER_EXPIRING.forEach(name -> properties.put(name, TestTimeout.NEVER.toString()));
        properties.put(
                "distlock.txn.recovery.patience",
                TestTimeout.NEVER.multipliedBy(2).toString());
        properties.put("spring.datasource.hikari.connection-timeout", TestTimeout.NEVER.toMillis());
        properties.put("spring.http.clients.connect-timeout", TestTimeout.LIMIT.toString());
        for (String target : shop.getServices()) { // commands to branches do not use the application's client
            properties.put("distlock.txn.http.targets." + target + ".connect-timeout", TestTimeout.LIMIT.toString());
        }
        properties.put("distlock.txn.log.jdbc.step-timeout", TestTimeout.LIMIT.toString());
        properties.put("distlock.txn.http.validity", "10m");

        // These only shorten waits. Recovery completes what an initiator does not wait for.
        properties.put("distlock.txn.recovery.interval", "300ms");
        properties.put("distlock.txn.recovery.look-after", "2s");
        properties.put("distlock.txn.completion-timeout", "1s");
        properties.put(
                "distlock.txn.shutdown-timeout", service.equals(Shop.ORDER) ? "500ms" : TestTimeout.LIMIT.toString());
        return properties;
    }
}
