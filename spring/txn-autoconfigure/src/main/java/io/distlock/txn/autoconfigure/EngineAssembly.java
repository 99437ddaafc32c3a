package io.distlock.txn.autoconfigure;

import io.distlock.diagnostics.Problems;
import io.distlock.txn.engine.EngineOptions;
import io.distlock.txn.engine.EngineRuntime;
import io.distlock.txn.engine.EngineSetup;
import io.distlock.txn.engine.ParticipantCalls;
import io.distlock.txn.engine.ProtocolProbe;
import io.distlock.txn.engine.TransactionEngine;
import io.distlock.txn.engine.TransactionListener;
import io.distlock.txn.history.OutcomeHistory;
import io.distlock.txn.recovery.Recovery;
import io.distlock.txn.recovery.RecoveryOptions;
import io.distlock.txn.recovery.Resolver;
import io.distlock.txn.spi.ForeignLogs;
import io.distlock.txn.spi.TransactionParticipant;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;

/** Puts engines together from the beans of the application. Thread-safe. */
final class EngineAssembly {

    private static final Logger log = LoggerFactory.getLogger(EngineAssembly.class);

    private final DecisionLogs logs;
    private final DistributedTransactionProperties properties;
    private final String process;
    private final boolean virtualThreads;
    private final Contributions contributions;
    private final OutcomeHistory history;
    private final Problems problems;
    private final TransactionLog transactionLog = new TransactionLog();

    /** By the name of a log whose engine has not started yet. */
    private final Map<String, DeferredRecoveryEvents> deferredEvents = new ConcurrentHashMap<>();

    /** The integration and the services, for the startup line. */
    private final String summary;

    EngineAssembly(
            DecisionLogs logs,
            DistributedTransactionProperties properties,
            String process,
            boolean virtualThreads,
            Contributions contributions,
            OutcomeHistory history,
            Problems problems,
            String summary) {
        this.summary = summary;
        this.problems = problems;
        this.history = history;
        this.logs = logs;
        this.properties = properties;
        this.process = process;
        this.virtualThreads = virtualThreads;
        this.contributions = contributions;
    }

    /** What the application brings. */
    record Contributions(
            ObjectProvider<TransactionParticipant> participants,
            ObjectProvider<ParticipantSource> sources,
            ObjectProvider<TransactionListener> listeners,
            ObjectProvider<TransactionEngineCustomizer> customizers) {}

    DecisionLogs logs() {
        return logs;
    }

    OutcomeHistory history() {
        return history;
    }

    RunningEngine start(String name) {
        List<TransactionEngineCustomizer> customizers =
                contributions.customizers().orderedStream().toList();
        List<TransactionParticipant> participants;
        try {
            participants = participants(name, customizers);
        } catch (TransactionConfigurationException refused) {
            throw withRefusalOfLog(refused, name);
        }
        EngineThreads threads = new EngineThreads(name, properties.participants(), virtualThreads, customizers);
        DecisionLogFactory.Created created;
        try {
            created = logs.create(name, process, threads.timer());
        } catch (RuntimeException e) {
            threads.close(properties.shutdownTimeout());
            throw e;
        }
        List<TransactionListener> listeners = listeners(name, customizers);
        EngineSetup setup = setup(created, participants, threads)
                .withListener(new TransactionListeners(listeners))
                .withProbe(probe(name, customizers));
        TransactionEngine engine = new TransactionEngine(setup);
        Recovery recovery = new Recovery(
                setup,
                recoveryOptions(),
                engine::isOpen,
                branch -> customizers.stream().anyMatch(customizer -> customizer.isOverdue(name, branch)),
                RunningEngine.foreignLogs(name, customizers));
        RunningEngine running = new RunningEngine(
                name,
                engine,
                recovery,
                new Resolver(setup),
                created,
                setup.calls(),
                participants,
                threads,
                customizers,
                problems);
        for (TransactionEngineCustomizer customizer : customizers) {
            customizer.started(running);
        }
        deliverDeferredEvents(name, listeners, threads);
        recovery.start();
        log.info(
                "Transactions are decided in log '{}'{}; this process is {}; {}",
                name,
                created.place().isEmpty() ? "" : " (" + created.place() + ")",
                process,
                summary);
        created.log().ping().exceptionally(failure -> {
            log.warn(
                    "Decision log '{}' does not respond, no transaction can begin before it does: {}",
                    name,
                    OutsideText.of(failure));
            return null;
        });
        return running;
    }

    /**
     * Starts recovery for some resources, as an instance would that has no other participants and begins no transaction. It omits the
     * application's customizers, and its listeners get the events later, because both may depend on startup code.
     */
    StartupRecovery.Running recoverEarly(
            String name, List<TransactionParticipant> resources, Optional<ForeignLogs> otherLogs) {
        EngineThreads threads = new EngineThreads(name, properties.participants(), virtualThreads, List.of());
        DecisionLogFactory.Created created;
        try {
            created = logs.createEarly(name, process, threads.timer());
        } catch (RuntimeException e) {
            threads.close(Duration.ZERO);
            throw e;
        }
        TransactionListener deferred = deferredEvents.computeIfAbsent(name, unused -> new DeferredRecoveryEvents());
        EngineSetup setup = setup(created, resources, threads)
                .withListener(new TransactionListeners(List.of(transactionLog, history, deferred)));
        // A pass can outlast the close. It must then skip the engine's transactions, because a log bean has one
        // incarnation for both.
        AtomicBoolean closed = new AtomicBoolean();
        Recovery recovery =
                new Recovery(setup, recoveryOptions(), transaction -> closed.get(), branch -> false, otherLogs);
        recovery.start();
        return new StartupRecovery.Running(recovery, () -> {
            closed.set(true);
            recovery.close();
            threads.rejectCalls();
            try {
                created.close().run();
            } catch (RuntimeException e) {
                log.warn("Decision log '{}' did not close cleanly", name, e);
            }
            threads.close(Duration.ZERO);
        });
    }

    private EngineSetup setup(
            DecisionLogFactory.Created created, List<TransactionParticipant> participants, EngineThreads threads) {
        ParticipantCalls calls = new ParticipantCalls(
                participants,
                threads::newCallPool,
                threads.timer(),
                properties.participants().timeout(),
                properties.participants().parallelFrom());
        EngineRuntime runtime =
                new EngineRuntime(threads.timer(), System::nanoTime, InstantSource.system(), new SecureRandom());
        return EngineSetup.of(created.log(), calls, runtime, options());
    }

    /** Participants and the log may both lack their tables: one start tells all of it. */
    private TransactionConfigurationException withRefusalOfLog(TransactionConfigurationException refused, String name) {
        EngineThreads threads = new EngineThreads(name, properties.participants(), virtualThreads, List.of());
        try {
            logs.create(name, process, threads.timer()).close().run();
            return refused;
        } catch (TransactionConfigurationException too) {
            return new TransactionConfigurationException(
                    refused.getMessage() + "\n" + too.getMessage(),
                    refused.action().equals(too.action()) ? too.action() : refused.action() + "\n" + too.action());
        } catch (RuntimeException e) {
            return refused; // the log says nothing for certain
        } finally {
            threads.close(properties.shutdownTimeout());
        }
    }

    private EngineOptions options() {
        return EngineOptions.of(process)
                .withOpenMax(properties.maxOpen())
                .withCompletionPatience(properties.completionTimeout())
                .withDoubtPatience(properties.doubtTimeout())
                .withUndisturbed(recoveryOptions().undisturbed());
    }

    private RecoveryOptions recoveryOptions() {
        return RecoveryOptions.defaults()
                .withInterval(properties.recovery().interval())
                .withPatience(properties.recovery().patience())
                .withLookAfter(properties.recovery().lookAfter())
                .withKeepUnconfirmed(properties.recovery().keepUnconfirmed());
    }

    private List<TransactionListener> listeners(String name, List<TransactionEngineCustomizer> customizers) {
        List<TransactionListener> listeners =
                new ArrayList<>(contributions.listeners().orderedStream().toList());
        listeners.add(transactionLog);
        listeners.add(history);
        for (TransactionEngineCustomizer customizer : customizers) {
            customizer.listener(name).ifPresent(listeners::add);
        }
        return listeners;
    }

    private void deliverDeferredEvents(String name, List<TransactionListener> listeners, EngineThreads threads) {
        DeferredRecoveryEvents deferred = deferredEvents.remove(name);
        if (deferred != null) {
            List<TransactionListener> uninformed = new ArrayList<>(listeners);
            uninformed.removeAll(List.of(transactionLog, history));
            deferred.deliverTo(new TransactionListeners(uninformed), threads.timer());
        }
    }

    private static ProtocolProbe probe(String name, List<TransactionEngineCustomizer> customizers) {
        List<ProtocolProbe> probes =
                customizers.stream().map(customizer -> customizer.probe(name)).toList();
        return (point, transaction) -> probes.forEach(probe -> probe.reached(point, transaction));
    }

    private List<TransactionParticipant> participants(String name, List<TransactionEngineCustomizer> customizers) {
        List<TransactionParticipant> participants =
                new ArrayList<>(contributions.participants().orderedStream().toList());
        for (ParticipantSource source : contributions.sources().orderedStream().toList()) {
            participants.addAll(source.participants());
        }
        for (TransactionEngineCustomizer customizer : customizers) {
            participants.replaceAll(participant -> customizer.participant(name, participant));
        }
        return participants;
    }
}
