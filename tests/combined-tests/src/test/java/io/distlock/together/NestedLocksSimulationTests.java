package io.distlock.together;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.LockContext;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.interceptor.DistributedLockAdvisor;
import io.distlock.lock.interceptor.FencingTransactionListener;
import io.distlock.lock.interceptor.LockKeepingTransactionListener;
import io.distlock.lock.interceptor.LockLostTransactionListener;
import io.distlock.lock.test.VirtualLocks;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Compares {@link GeneratedNesting}s with the checksums of their traces from an implementation in which each commit visited every lock of
 * its thread. After an intended change, record them again with {@code -Dnestings.write=true}.
 */
@Tag("slow")
class NestedLocksSimulationTests {

    /** The gate runs the first ones. */
    private static final int SEEDS =
            Boolean.getBoolean("nestings.all") || Boolean.getBoolean("nestings.write") ? 750 : 150;

    @AutoClose
    private final VirtualLocks locks = VirtualLocks.create();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void programsBehaveAsRecorded(boolean isFenced) throws IOException {
        if (Boolean.getBoolean("nestings.write")) {
            List<String> checksums = new ArrayList<>();
            run(isFenced, Void.class, (seed, trace) -> checksums.add(checksum(trace)));
            Files.write(recording(isFenced), checksums);
        } else {
            assertThat(firstDifference(isFenced, Void.class)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                LockKeepingTransactionListener.class,
                LockLostTransactionListener.class,
                FencingTransactionListener.class
            })
    void listenerThatIgnoresReturnedCallsIsCaught(Class<?> listener) throws IOException {
        assertThat(firstDifference(listener == FencingTransactionListener.class, listener))
                .isNotEmpty();
    }

    private String firstDifference(boolean isFenced, Class<?> broken) throws IOException {
        List<String> recorded = Files.readAllLines(recording(isFenced));
        StringBuilder difference = new StringBuilder();
        run(isFenced, broken, (seed, trace) -> {
            if (!checksum(trace).equals(recorded.get(seed))) {
                difference.append("Seed %d:%n%s".formatted(seed, String.join("\n", trace)));
            }
            return difference.isEmpty();
        });
        return difference.toString();
    }

    /** @param continues receives each seed with its trace */
    private void run(boolean isFenced, Class<?> broken, BiPredicate<Integer, List<String>> continues) {
        new ApplicationContextRunner()
                .withUserConfiguration(Application.class)
                .withBean(GeneratedNesting.Calls.class)
                .withBean(LockManager.class, () -> locks.process(GeneratedNesting.PROCESS))
                .withPropertyValues(
                        "spring.application.name=shop",
                        "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
                        "spring.datasource.hikari.maximum-pool-size=20",
                        "distlock.store=memory",
                        "distlock.initialize-schema=always",
                        "distlock.fencing.jdbc.enabled=" + isFenced,
                        "distlock.diagnostics.ignore=joined.execution-listener",
                        "distlock.txn.services=shop",
                        "distlock.txn.secret=a-secret-for-tests-of-32-bytes-or-more")
                .run(context -> {
                    replaceListeners(context, broken);
                    int seed = 0;
                    while (seed < SEEDS
                            && continues.test(seed, new GeneratedNesting(context, locks, seed, isFenced).run())) {
                        seed++;
                    }
                });
    }

    private void replaceListeners(ApplicationContext context, Class<?> broken) {
        var manager = (ConfigurableTransactionManager) context.getBean(PlatformTransactionManager.class);
        List<TransactionExecutionListener> listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.replaceAll(each -> broken.isInstance(each) ? ignoringReturnedCalls(each, context) : each);
        listeners.add(new TransactionExecutionListener() {
            @Override
            public void beforeCommit(TransactionExecution transaction) {
                locks.advance(context.getBean(GeneratedNesting.Calls.class).takeCommitDelay());
            }
        });
        manager.setTransactionExecutionListeners(listeners);
    }

    private static TransactionExecutionListener ignoringReturnedCalls(
            TransactionExecutionListener listener, ApplicationContext context) {
        var annotated = context.getBean(DistributedLockAdvisor.class).annotatedLocks();
        return (TransactionExecutionListener) Proxy.newProxyInstance(
                listener.getClass().getClassLoader(),
                new Class<?>[] {TransactionExecutionListener.class},
                (proxy, method, arguments) -> {
                    LockContext visible = LockContext.current();
                    for (var lock : annotated.in(visible)) {
                        LockHandle handle = lock.handle();
                        visible = annotated.isRunning(handle) ? visible : visible.without(handle);
                    }
                    try (LockContext.Scope scope = visible.attach()) {
                        return AopUtils.invokeJoinpointUsingReflection(listener, method, arguments);
                    }
                });
    }

    private static Path recording(boolean isFenced) {
        return Path.of("src", "test", "resources", isFenced ? "nestings-fenced.txt" : "nestings.txt");
    }

    private static String checksum(List<String> trace) {
        CRC32 checksum = new CRC32();
        checksum.update(String.join("\n", trace).getBytes(UTF_8));
        return "%08x".formatted(checksum.getValue());
    }

    @EnableAutoConfiguration
    static class Application {}
}
