package io.distlock.txn.autoconfigure;

import io.distlock.spring.EngineLifecycle;
import io.distlock.txn.Transaction;
import io.distlock.txn.history.OutcomeHistory;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.spi.TransactionParticipant;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * The engines of an application, one for each decision log in use. Those of the default log and of logs that annotations name start
 * with the context, others when they are first asked for; all end with the context, and a restarted context gets new ones.
 * Thread-safe.
 *
 * <p>They end after the web server has drained and after the task executors, and before the locks that transactions stand under and
 * the connections they work with.
 */
public final class TransactionEngines extends EngineLifecycle<RunningEngine> implements SmartInitializingSingleton {

    /** Above locks and connections, below {@code ExecutorConfigurationSupport.DEFAULT_PHASE}. */
    static final int PHASE = Integer.MAX_VALUE / 3;

    private final EngineAssembly assembly;
    private final Duration shutdownTimeout;
    private final Set<String> announced = ConcurrentHashMap.newKeySet();

    TransactionEngines(EngineAssembly assembly, Duration shutdownTimeout) {
        super(PHASE);
        this.assembly = assembly;
        this.shutdownTimeout = shutdownTimeout;
    }

    /**
     * The engine of a log, started if need be.
     *
     * @param log empty for the default log
     * @throws TransactionConfigurationException if there is no such log
     * @throws IllegalStateException if the context is stopped
     */
    public RunningEngine engine(String log) {
        return running(log);
    }

    /** The engine that works on a transaction of this process. */
    public Optional<RunningEngine> engineOf(Transaction transaction) {
        return enginesWithWork().stream()
                .filter(engine -> engine.engine().isOpen(transaction.id()))
                .findAny();
    }

    /** The engines that were started. */
    public List<RunningEngine> started() {
        return List.copyOf(enginesWithWork());
    }

    /** The recent outcomes of all engines. */
    public OutcomeHistory history() {
        return assembly.history();
    }

    /**
     * Says that a log will be used, so that its recovery starts with the context.
     *
     * @throws TransactionConfigurationException if the application is not set up for it
     */
    public void announce(String log) {
        assembly.logs().requireUsable(nameOf(log));
        announced.add(log);
    }

    /** Starts a recovery of the default log that needs no engine. */
    StartupRecovery.Running recoverEarly(List<TransactionParticipant> resources, Optional<ForeignLogs> otherLogs) {
        return assembly.recoverEarly(nameOf(""), resources, otherLogs);
    }

    /** Fails the start, also where ahead-of-time processing has chosen the beans, before anything runs. */
    @Override
    public void afterSingletonsInstantiated() {
        announce(nameOf(""));
    }

    @Override
    public void start() {
        super.start();
        for (String log : announced) {
            engine(log);
        }
    }

    @Override
    protected String canonicalName(String name) {
        return assembly.logs().canonicalName(name);
    }

    @Override
    protected String findDefaultName() {
        return assembly.logs().defaultName();
    }

    @Override
    protected RunningEngine startEngine(String name) {
        return assembly.start(name);
    }

    /** Open transactions may need connections of the application that stop in a later phase. */
    @Override
    protected void awaitCurrentWork(RunningEngine engine) {
        engine.awaitOpenTransactions(shutdownTimeout);
    }

    /** Waits for open transactions, whose engine is still found meanwhile. */
    @Override
    protected CompletionStage<?> stopEngine(RunningEngine engine) {
        engine.close(shutdownTimeout);
        return CompletableFuture.completedStage(null);
    }

    @Override
    protected RuntimeException refusal(String name) {
        return new IllegalStateException(
                ("No transaction with decision log '%s' can begin: the application is stopped. Run work at shutdown in a"
                                + " ContextClosedEvent listener or a SmartLifecycle bean")
                        .formatted(name));
    }
}
