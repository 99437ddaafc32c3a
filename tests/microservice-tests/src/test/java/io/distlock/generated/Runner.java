package io.distlock.generated;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.FreePorts;
import io.distlock.generated.Observation.Aspect;
import io.distlock.generated.Options.Client;
import io.distlock.generated.Options.Ending;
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
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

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
        warnings = new Warnings();
        Stream.of(service, caller).forEach(application -> warnings.observe(application.context));
    }

    Observation run(Consumer<Work> program, Mode mode) {
        Application application = applicationOf(mode);
        Work work = new Work(application.context);
        SpringCaches caches = work.caches.contents;
        EntityCache entityCache = new EntityCache(application.context);
        caches.reset();
        entityCache.reset();
        warnings.take();

        List<String> failure = failureOf(() -> execute(() -> program.accept(work), work, mode));
        application.awaitIdle();

        List<String> logged = warnings.take();
        Map<Aspect, List<String>> seen = new EnumMap<>(Aspect.class);
        Stream.of(Aspect.values()).forEach(aspect -> seen.put(aspect, work.journal.get(aspect)));
        seen.put(Aspect.EXCEPTION, failure);
        seen.put(
                Aspect.POOL,
                Stream.concat(
                                work.journal.get(Aspect.POOL).stream(),
                                application.databases().takeDirtySessions().stream())
                        .toList());
        seen.put(Aspect.STALE_ENTRIES, caches.stale());
        seen.put(Aspect.LOST_ENTRIES, caches.lost());
        seen.put(Aspect.STALE_ENTITIES, entityCache.stale());
        seen.put(Aspect.LOST_ENTITIES, entityCache.lost());
        seen.put(
                Aspect.ROWS,
                application.databases().takeRows().stream().sorted().toList());
        observeNextRequest(application, work, seen);
        return new Observation(seen, logged, work.journal.returned());
    }

    List<String> beanFields(Mode mode, Class<?> excluded) {
        return BeanFields.of(applicationOf(mode).context.getBeanFactory(), excluded);
    }

    @Override
    public void close() {
        warnings.close();
        List.of(caller, service, alone).forEach(Application::close);
    }

    private Application applicationOf(Mode mode) {
        return switch (mode) {
            case ALONE, ENCLOSED -> alone;
            default -> service;
        };
    }

    private void execute(Runnable program, Work work, Mode mode) {
        Application application = applicationOf(mode);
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
            return;
        }
        TransactionTemplate enclosing = work.template(Manager.JPA, Propagation.REQUIRED);
        work.setBoundary(
                switch (mode) {
                    case ALONE, UNANNOTATED -> untilOutcome;
                    case ENCLOSED -> body -> enclosing.executeWithoutResult(status -> untilOutcome.accept(body));
                    default -> body -> application.distributed(() -> untilOutcome.accept(body));
                });
        application.handle(alone, program);
    }

    private void observeNextRequest(Application application, Work earlier, Map<Aspect, List<String>> seen) {
        Work next = new Work(application.context);
        List<String> effects = new ArrayList<>(failureOf(() -> application.handle(alone, () -> {
            seen.put(Aspect.THREAD, takeThreadState());
            next.transaction(Manager.JPA, Propagation.REQUIRED, Ending.COMMIT, () -> {
                next.sql.insert(Client.MYBATIS);
                next.callbacks.queue(Phase.AFTER_COMMIT);
            });
            next.transaction(Manager.JPA, Propagation.REQUIRED, Ending.EXCEPTION, () -> {
                next.sql.insert(Client.JDBC);
                next.callbacks.publish(Listener.OBSERVES);
                earlier.entities.allocations.forEach(allocation -> allocation.accept(next.entities));
            });
        })));
        Stream.of(
                        next.journal.get(Aspect.RESULTS),
                        next.journal.get(Aspect.CALLBACKS),
                        application.databases().takeRows())
                .forEach(effects::addAll);
        seen.put(Aspect.NEXT_REQUEST, effects);
        List<String> ids = Stream.concat(earlier.entities.issuedIds.stream(), next.entities.issuedIds.stream())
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
        if (Tenant.isSet()) {
            state.add("tenant");
            Tenant.clear();
        }
        return state;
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
