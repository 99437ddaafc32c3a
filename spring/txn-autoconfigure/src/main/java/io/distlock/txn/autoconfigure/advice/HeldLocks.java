package io.distlock.txn.autoconfigure.advice;

import io.distlock.txn.autoconfigure.advice.LockReader.Call;
import io.distlock.txn.autoconfigure.advice.LockReader.Kind;
import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** Finds the locks that the frames of this thread will release. Reads each method once. Thread-safe. */
final class HeldLocks extends ClassValue<Optional<Map<String, List<Call>>>> {

    record Held(String frame, Kind kind) {}

    /** The depth is that of a typical request. Fetching its frames at once halves the time of a walk. */
    private static final StackWalker STACK =
            StackWalker.getInstance(Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE), 128);

    private static final String REGISTRIES = "org.springframework.integration.support.locks.";

    /** They need not be read. Redisson locks only to load its own caches. */
    private static final List<String> FRAMEWORKS = List.of(
            "java.", "jdk.", "io.distlock.", "org.springframework.", "org.hibernate.", "org.apache.", "org.redisson.");

    private final List<String> application;

    /** Walking the stack costs a tenth of an order, so it stops if the application cannot have a lock. The first walk starts that scan. */
    private final SingletonSupplier<CompletableFuture<Boolean>> mayHaveLocks;

    /** @param packages those of the application. Elsewhere, monitors and the JDK's locks guard the state of a framework */
    HeldLocks(List<String> packages, @Nullable ClassLoader loader, Executor background) {
        this.application = packages.stream().map(name -> name + ".").toList();
        this.mayHaveLocks = SingletonSupplier.of(
                () -> CompletableFuture.supplyAsync(() -> LockUsage.mayFindLocks(packages, loader), background));
    }

    /** Returns them, beginning with the innermost. */
    List<Held> now() {
        if (!mayHaveLocks.obtain().getNow(true)) {
            return List.of();
        }
        List<Held> locks = new ArrayList<>(0);
        STACK.forEach(frame -> {
            Class<?> type = frame.getDeclaringClass();
            get(type).ifPresent(methods -> {
                List<Call> calls = methods.computeIfAbsent(
                        frame.getMethodName() + frame.getDescriptor(),
                        method -> LockReader.read(type, method, this::isApplication));
                locksOf(frame, calls).forEach(kind -> locks.add(new Held(frame.toString(), kind)));
            });
        });
        return locks;
    }

    /** Returns the calls of the methods that have been read, or nothing for a class that need not be. */
    @Override
    protected Optional<Map<String, List<Call>>> computeValue(Class<?> type) {
        String name = type.getName();
        return isApplication(name) || FRAMEWORKS.stream().noneMatch(name::startsWith)
                ? Optional.of(new ConcurrentHashMap<>())
                : Optional.empty();
    }

    private boolean isApplication(String type) {
        return type.startsWith(REGISTRIES) || application.stream().anyMatch(type::startsWith);
    }

    /** An agent moves the offsets, but keeps the lines. A lock then counts if it covers the whole line. */
    private static List<Kind> locksOf(StackFrame frame, List<Call> calls) {
        return calls.stream()
                .filter(call -> call.line() == frame.getLineNumber())
                .min(Comparator.comparing((Call call) -> call.offset() != frame.getByteCodeIndex())
                        .thenComparing(call -> call.locks().size()))
                .map(Call::locks)
                .orElse(List.of());
    }
}
