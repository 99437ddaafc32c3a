package io.distlock.lock.engine;

import io.distlock.concurrent.Waits;
import io.distlock.lock.DistributedLockException;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockKey;
import io.distlock.lock.LockNotAcquiredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Takes several locks for one call, in the order of their keys, under one deadline; what it has got is given back if it does not
 * get all.
 *
 * <p>It goes in rounds. In each, the call waits for the first lock that is missing, and only for that: since all calls take locks
 * in the same order, none of them waits in a circle. Where the store takes locks together, as many of the following ones as are free in
 * this process try once in the same request; the store stops at the first that is busy, which the next round waits for. A later
 * lock that this process supplies by itself (a kept lock or a shared read grant) is released as soon as the first turns out to be busy.
 *
 * <p>Thread-safe: every event runs under the {@linkplain KeyMonitor monitor}, and callbacks after it.
 */
final class JointAcquisition implements Waiter.Place {

    /** One lock that is asked for in a round. */
    private record Part(Waiter waiter, Waiter.Place place) {}

    private final EngineServices services;
    private final KeyQueues queues;
    private final Waiter call;

    /** Nested handles of what the context of the call holds already. */
    private final List<LockHandle> entered;

    private final List<LockKey> missing;
    private final long deadlineNanos;
    private final KeyMonitor monitor = new KeyMonitor(() -> {});

    // guarded by monitor
    private final List<LockHandle> held = new ArrayList<>();
    private List<Part> round = List.of();
    private @Nullable String givenUp;
    private @Nullable String outOfTime;

    JointAcquisition(EngineServices services, KeyQueues queues, Waiter call) {
        this.services = services;
        this.queues = queues;
        this.call = call;
        this.entered =
                NestedLock.enter(services, call.request().keys(), call.request().mode());
        List<LockKey> owned = entered.stream().map(LockHandle::key).toList();
        this.missing = call.request().keys().stream()
                .filter(key -> !owned.contains(key))
                .toList();
        this.deadlineNanos = services.now() + call.waitTime().toNanos();
    }

    void begin() {
        monitor.run(this::proceed);
    }

    @Override
    public void giveUp(Waiter waiter, String why) {
        List<Part> parts = monitor.run(() -> {
            givenUp = givenUp == null ? why : givenUp;
            return round;
        });
        parts.forEach(part -> part.place().giveUp(part.waiter(), why));
    }

    /** What is missing is tried once, as by a call without time to wait. */
    @Override
    public void timeIsOver(Waiter waiter, String why) {
        List<Part> parts = monitor.run(() -> {
            outOfTime = why;
            return round;
        });
        parts.forEach(part -> part.place().timeIsOver(part.waiter(), why));
    }

    private void proceed() {
        if (held.size() == missing.size()) {
            succeed();
            return;
        }
        if (givenUp != null) {
            fail(new LockNotAcquiredException(
                    "Lock '%s' was not acquired: %s; it is one of %s, of which %d were acquired and released again"
                            .formatted(missing.get(held.size()), givenUp, missing, held.size())));
            return;
        }
        List<LockKey> wanted = List.copyOf(missing.subList(held.size(), missing.size()));
        long leftNanos = Math.max(0, deadlineNanos - services.now());
        Duration patience = triesOnce() ? Duration.ZERO : Duration.ofNanos(leftNanos);
        monitor.afterwards(() -> ask(wanted, patience));
    }

    private boolean triesOnce() {
        return call.triesOnce() || outOfTime != null || deadlineNanos <= services.now();
    }

    private void ask(List<LockKey> wanted, Duration patience) {
        boolean together = wanted.size() > 1 && services.store().takesTogether(wanted);
        AcquireBatch batch = new AcquireBatch(services.store());
        List<Part> parts = new ArrayList<>();
        DistributedLockException refused = null;
        for (LockKey key : together ? wanted : wanted.subList(0, 1)) {
            Waiter waiter = parts.isEmpty()
                    ? new Waiter(call, key, patience, batch::ask)
                    : new Waiter(call, key, Duration.ZERO, batch::askAlong);
            int before = batch.size();
            try {
                parts.add(new Part(waiter, queues.enter(waiter)));
            } catch (DistributedLockException e) {
                refused = e; // the engine was closed
                break;
            }
            if (batch.size() == before && !isGranted(waiter)) {
                break; // it has to wait in this process, and those behind it must not be taken before it
            }
        }
        begun(parts);
        DistributedLockException failure = refused;
        CompletableFuture.anyOf(batch.send(), allSettled(parts)).whenComplete((sent, unknown) -> {
            List<Part> awaited = dropLaterPartsIfFirstWaits(parts);
            allSettled(awaited).whenComplete((done, ignored) -> monitor.run(() -> onRound(awaited, failure)));
        });
    }

    private static CompletableFuture<Void> allSettled(List<Part> parts) {
        return CompletableFuture.allOf(
                parts.stream().map(part -> part.waiter().result()).toArray(CompletableFuture[]::new));
    }

    /** Holding a later lock while waiting for an earlier one could deadlock. Returns the parts that remain in the round. */
    private List<Part> dropLaterPartsIfFirstWaits(List<Part> parts) {
        if (parts.isEmpty() || parts.get(0).waiter().result().isDone()) {
            return parts;
        }
        for (Part later : parts.subList(1, parts.size())) {
            later.place().giveUp(later.waiter(), "an earlier lock is busy");
            later.waiter().result().thenAccept(handle -> new JointLock(services, List.of(handle)).undo());
        }
        return parts.subList(0, 1);
    }

    /** Whether this process had kept the lock. */
    private static boolean isGranted(Waiter waiter) {
        return waiter.result().isDone() && !waiter.result().isCompletedExceptionally();
    }

    private void begun(List<Part> parts) {
        monitor.run(() -> {
            round = parts;
            String end = givenUp;
            String time = outOfTime;
            if (end != null) {
                monitor.afterwards(() -> parts.forEach(part -> part.place().giveUp(part.waiter(), end)));
            } else if (time != null) {
                monitor.afterwards(() -> parts.forEach(part -> part.place().timeIsOver(part.waiter(), time)));
            }
        });
    }

    private void onRound(List<Part> parts, @Nullable DistributedLockException refused) {
        round = List.of();
        @Nullable DistributedLockException failure = refused;
        for (int i = parts.size() - 1; i >= 0; i--) {
            failure = failureOf(parts.get(i), failure);
        }
        boolean gap = false;
        for (Part part : parts) {
            if (part.waiter().result().isCompletedExceptionally()) {
                gap = true;
                continue;
            }
            LockHandle handle = Waits.join(part.waiter().result());
            if (gap) {
                monitor.afterwards(() -> new JointLock(services, List.of(handle)).undo()); // its turn has not come
            } else {
                held.add(handle);
            }
        }
        boolean firstFailed = !parts.isEmpty() && parts.get(0).waiter().result().isCompletedExceptionally();
        if (failure != null && (firstFailed || triesOnce() || refused != null)) {
            fail(failure);
        } else {
            proceed();
        }
    }

    private static @Nullable DistributedLockException failureOf(
            Part part, @Nullable DistributedLockException otherwise) {
        CompletableFuture<@Nullable Throwable> ended = part.waiter().result().handle((handle, thrown) -> thrown);
        Throwable failure = ended.getNow(null);
        return failure == null ? otherwise : EngineServices.refusalOf(failure);
    }

    private void succeed() {
        List<LockHandle> parts = new ArrayList<>(entered);
        parts.addAll(held);
        JointLock joint = new JointLock(services, parts);
        if (!joint.isValid()) {
            fail(new LockNotAcquiredException(
                    "Locks %s were not acquired: one of them was lost while another was waited for"
                            .formatted(call.request().keys())));
            return;
        }
        call.settle();
        monitor.afterwards(() -> {
            startMaxHoldTime(parts);
            call.succeed(joint);
        });
    }

    /** The time starts only now, so that the wait for a later lock does not use it up. Reentered locks keep the outer call's limit. */
    private void startMaxHoldTime(List<LockHandle> parts) {
        if (call.request().maxHoldTime().isEmpty()) {
            return;
        }
        long untilNanos = call.holdEndNanos(services.now());
        for (LockHandle part : parts) {
            LockHandle holder = part instanceof SharedLock reader ? reader.grant() : part;
            if (holder instanceof HeldLock own) {
                own.grant().queue().holdUntil(own, untilNanos);
            }
        }
    }

    private void fail(DistributedLockException failure) {
        JointLock partial = held.isEmpty() ? null : new JointLock(services, List.copyOf(held));
        monitor.afterwards(() -> {
            if (partial != null) {
                partial.undo();
            }
            call.fail(failure);
        });
    }
}
