package io.distlock.generated;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.FreePorts;
import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Ending;
import io.distlock.generated.Options.Item;
import io.distlock.generated.Options.Listener;
import io.distlock.generated.Options.Manager;
import io.distlock.generated.Options.Phase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.Cache;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Runs a program, observes its effects, and restores the initial state. Confined to the test's thread. */
final class Runner implements AutoCloseable {

    private final Application alone;
    private final Application service;
    private final Application caller;
    private final Warnings warnings;

    Runner(DatabaseServer server) {
        int callerPort = FreePorts.next();
        alone = Application.withoutDistlock(server);
        service = Application.service(server, callerPort);
        caller = Application.caller(server, callerPort, service);
        warnings = new Warnings(service.context.getBeanFactory());
    }

    Observation run(Consumer<Work> program, Mode mode) {
        Application application = mode == Mode.ALONE ? alone : service;
        Work work = new Work(application.context);
        Map<Aspect, List<String>> seen = new EnumMap<>(Aspect.class);
        warnings.take();

        seen.put(Aspect.EXCEPTION, failureOf(() -> execute(() -> program.accept(work), work, mode, application)));
        application.awaitIdle();

        List<String> logged = warnings.take();
        seen.put(Aspect.RESULTS, work.results);
        seen.put(Aspect.STALE_READS, work.staleReads);
        seen.put(Aspect.CALLBACKS, work.callbacks.stream().sorted().toList());
        seen.put(Aspect.POOL, application.databases().takeDirtySessions());
        seen.put(Aspect.CACHES, takeStaleEntries(application.context));
        seen.put(
                Aspect.ROWS,
                application.databases().takeRows().stream().sorted().toList());
        observeNextRequest(application, work, seen);
        return new Observation(seen, logged);
    }

    @Override
    public void close() {
        warnings.close();
        List.of(caller, service, alone).forEach(Application::close);
    }

    private void execute(Runnable program, Work work, Mode mode, Application application) {
        Consumer<Runnable> untilOutcome = code -> {
            code.run();
            if (work.readsBeforeOutcome()) {
                work.readConcurrently();
            }
            if (mode.rollsBack()) {
                throw new Work.Declined();
            }
        };
        if (mode.isCall()) {
            caller.distributed(() -> untilOutcome.accept(() -> service.handle(caller, program)));
        } else {
            work.setBoundary(
                    mode.isInitiator() ? body -> service.distributed(() -> untilOutcome.accept(body)) : untilOutcome);
            application.handle(alone, program);
        }
    }

    private void observeNextRequest(Application application, Work earlier, Map<Aspect, List<String>> seen) {
        Work next = new Work(application.context);
        List<String> effects = new ArrayList<>(failureOf(() -> application.handle(alone, () -> {
            seen.put(Aspect.THREAD, takeThreadState());
            next.transaction(Manager.JPA, Propagation.REQUIRED, Ending.COMMIT, () -> {
                next.insert(Client.MYBATIS);
                next.queue(Phase.AFTER_COMMIT);
            });
            next.transaction(Manager.JPA, Propagation.REQUIRED, Ending.EXCEPTION, () -> {
                next.insert(Client.JDBC);
                next.publish(Listener.OBSERVES);
                earlier.allocations.forEach(allocation -> allocation.accept(next));
            });
        })));
        Stream.of(next.results, next.callbacks, application.databases().takeRows())
                .forEach(effects::addAll);
        seen.put(Aspect.NEXT_REQUEST, effects.stream().sorted().toList());
        List<String> ids = Stream.concat(earlier.issuedIds.stream(), next.issuedIds.stream())
                .toList();
        seen.put(
                Aspect.REPEATED_IDS,
                ids.stream()
                        .filter(id -> Collections.frequency(ids, id) > 1)
                        .distinct()
                        .toList());
    }

    private static List<String> takeThreadState() {
        List<String> state = new ArrayList<>();
        for (Object key :
                List.copyOf(TransactionSynchronizationManager.getResourceMap().keySet())) {
            state.add("resource " + TransactionSynchronizationManager.unbindResourceIfPossible(key));
        }
        if (TransactionSynchronizationManager.isSynchronizationActive()
                || TransactionSynchronizationManager.isActualTransactionActive()
                || TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                || TransactionSynchronizationManager.getCurrentTransactionName() != null) {
            state.add("transaction state");
            TransactionSynchronizationManager.clear();
        }
        if (Callbacks.removeQueue()) {
            state.add("thread-local queue");
        }
        return state;
    }

    private static List<String> takeStaleEntries(BeanFactory beans) {
        List<String> stale = new ArrayList<>();
        for (Item item : Item.values()) {
            Cache cache = Beans.cache(beans, item);
            Integer cached = cache.get(item, Integer.class);
            if (cached != null && cached != beans.getBean(Stock.class).stored(item)) {
                stale.add("%s has the stale amount %d".formatted(item, cached));
            }
            cache.clear();
        }
        return stale;
    }

    /** Returns the chain of causes, unless the failure is the intended rollback. */
    private static List<String> failureOf(Runnable code) {
        List<String> causes = new ArrayList<>();
        for (Throwable cause = catchThrowable(code::run);
                cause != null && !(cause instanceof Work.Declined);
                cause = cause.getCause()) {
            causes.add(cause.toString());
        }
        return causes;
    }
}
