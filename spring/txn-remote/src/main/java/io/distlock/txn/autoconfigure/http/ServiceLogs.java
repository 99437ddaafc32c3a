package io.distlock.txn.autoconfigure.http;

import io.distlock.concurrent.BoundedExecutor;
import io.distlock.concurrent.DaemonThreads;
import io.distlock.txn.DecisionLogException;
import io.distlock.txn.autoconfigure.HealthDetails;
import io.distlock.txn.autoconfigure.LogScope;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.autoconfigure.ServiceReachability;
import io.distlock.txn.autoconfigure.StartupRecovery;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.ServiceLogClient;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.transport.CommandSender;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.ClassUtils;

/** Connects to the logs of the other services, and probes them so that a wrong address shows before a crash needs it. Thread-safe. */
final class ServiceLogs
        implements HealthDetails,
                ServiceReachability,
                StartupRecovery.OtherLogs,
                ApplicationContextAware,
                ApplicationListener<ContextRefreshedEvent>,
                AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(ServiceLogs.class);

    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    private static final int FAILURES_BEFORE_WARNING = 3;

    /** Services start in any order, so one that has never responded gets two minutes. */
    private static final int FAILURES_AT_STARTUP = 12;

    /** The types of the beans that a request looks up at first use. */
    private static final List<String> USED_BY_REQUESTS = List.of(
            TargetAddresses.class.getName(),
            OrderTracing.class.getName(),
            CommandSender.class.getName(),
            "org.springframework.cloud.client.discovery.DiscoveryClient",
            "org.springframework.grpc.client.GrpcChannelFactory");

    private static final String NOT_CHECKED = "not checked yet";
    private static final String REACHABLE = "reachable";

    private final RemoteCalls calls;
    private final ServiceLogClient client;
    private final @Nullable String localOwner;
    private final ThreadFactory threadFactory = DaemonThreads.numbered("distlock-txn-service-log-");
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(threadFactory);

    /** Each service has at most one probe and one request of recovery in flight. */
    private final ExecutorService threads = BoundedExecutor.onDemand(threadFactory, PROBE_INTERVAL);

    private final Map<String, String> reachability = new ConcurrentSkipListMap<>();
    private final AtomicBoolean probing = new AtomicBoolean();
    private volatile @Nullable ApplicationContext context;

    ServiceLogs(HttpParticipants services, String self, LogScope scope) {
        this.calls = services.orders();
        try {
            this.client = new ServiceLogClient(services.runtimes(), this::send);
        } catch (IllegalArgumentException e) {
            throw new TransactionConfigurationException(
                    String.valueOf(e.getMessage()), "Change distlock.txn.http.service of one of them.");
        }

        this.localOwner = scope == LogScope.SERVICE ? self : null;
        if (scope == LogScope.SERVICE) {
            services.runtimes().keySet().forEach(service -> reachability.put(service, NOT_CHECKED));
            reachability.keySet().removeIf(self::equalsIgnoreCase);
        }
    }

    ServiceLogClient client() {
        return client;
    }

    @Override
    public ForeignLogs connect() {
        return client;
    }

    @Override
    public boolean isRemote(String id) {
        return client.owner(id)
                .filter(owner -> !owner.equalsIgnoreCase(localOwner))
                .isPresent();
    }

    @Override
    public void createBeans() {
        ApplicationContext beans = Objects.requireNonNull(context);
        try {
            for (String type : USED_BY_REQUESTS) {
                if (ClassUtils.isPresent(type, beans.getClassLoader())) {
                    // Skips a bean that depends on one in creation.
                    var unused = beans.getBeansOfType(
                            ClassUtils.resolveClassName(type, beans.getClassLoader()), false, false);
                }
            }
        } catch (BeansException e) {
            log.debug("Cannot create a bean for log requests; the first request will report it", e);
        }
    }

    @Override
    public Map<String, Object> details() {
        return reachability.isEmpty() ? Map.of() : Map.of("serviceLogs", new TreeMap<>(reachability));
    }

    @Override
    public Set<String> services() {
        return Set.copyOf(reachability.keySet());
    }

    @Override
    public Optional<Boolean> isReachable(String service) {
        return Optional.ofNullable(reachability.get(service))
                .filter(state -> !state.equals(NOT_CHECKED))
                .map(REACHABLE::equals);
    }

    @Override
    public void setApplicationContext(ApplicationContext context) {
        this.context = context;
    }

    /** Ignores child contexts, such as those of OpenFeign, which are refreshed while this one still creates its beans. */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext().equals(context) && probing.compareAndSet(false, true)) {
            // Later probes are spread over the interval, so that they can share a thread.
            Duration pause = Duration.ZERO;
            for (String service : reachability.keySet()) {
                pause = pause.plus(PROBE_INTERVAL.dividedBy(reachability.size()));
                probe(service, FAILURES_AT_STARTUP, pause);
            }
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        threads.shutdownNow();
    }

    /** Probes now and after the pause, and warns after that many more failures. */
    private void probe(String service, int failuresLeft, Duration pause) {
        var unused = client.probe(service).whenComplete((id, failure) -> {
            String cause =
                    failure == null ? "" : OutsideText.of(Objects.requireNonNullElse(failure.getCause(), failure));
            reachability.put(service, failure == null ? REACHABLE : "unreachable: " + cause);
            if (failure != null && failuresLeft == 1) {
                log.warn(
                        "The log of service '{}' is unreachable, so branches of its transactions cannot be recovered here: {}",
                        service,
                        cause);
            }
            var unusedNext = timer.schedule(
                    () -> probe(
                            service,
                            failure == null ? FAILURES_BEFORE_WARNING : Math.max(0, failuresLeft - 1),
                            PROBE_INTERVAL),
                    pause.toNanos(),
                    TimeUnit.NANOSECONDS);
        });
    }

    private CompletionStage<RemoteCalls.Answer> send(String service, RemoteCalls.Order request) {
        return CompletableFuture.completedFuture(request)
                .thenApplyAsync(
                        signed -> {
                            try {
                                return calls.send(service, signed);
                            } catch (Exception e) {
                                if (e instanceof InterruptedException) {
                                    Thread.currentThread().interrupt();
                                }
                                throw new DecisionLogException(
                                        ("Service '%1$s' did not respond (%2$s). Start an instance of it. If it is running and"
                                                        + " not registered for discovery, set distlock.txn.http.targets.%1$s.url")
                                                .formatted(service, e),
                                        e);
                            }
                        },
                        threads);
    }
}
