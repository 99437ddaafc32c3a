package io.distlock.txn.autoconfigure.advice;

import io.distlock.txn.autoconfigure.advice.LockReader.Call;
import io.distlock.txn.autoconfigure.advice.LockReader.Kind;
import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Finds the locks that the frames of this thread will release. Reads each class once. Thread-safe. */
final class HeldLocks extends ClassValue<Map<String, List<Call>>> {

    record Held(String frame, Kind kind) {}

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

    private static final String REGISTRIES = "org.springframework.integration.support.locks.";

    /** They need not be read. Redisson locks only to load its own caches. */
    private static final List<String> FRAMEWORKS = List.of(
            "java.", "jdk.", "io.distlock.", "org.springframework.", "org.hibernate.", "org.apache.", "org.redisson.");

    private final List<String> application;

    /** @param packages those of the application. Elsewhere, monitors and the JDK's locks guard the state of a framework */
    HeldLocks(List<String> packages) {
        this.application = packages.stream().map(name -> name + ".").toList();
    }

    /** Returns them, beginning with the innermost. */
    List<Held> now() {
        List<Held> locks = new ArrayList<>(0);
        STACK.forEach(frame -> {
            Map<String, List<Call>> methods = get(frame.getDeclaringClass());
            if (!methods.isEmpty()) {
                locksOf(frame, methods).forEach(kind -> locks.add(new Held(frame.toString(), kind)));
            }
        });
        return locks;
    }

    @Override
    protected Map<String, List<Call>> computeValue(Class<?> type) {
        String name = type.getName();
        if (name.startsWith(REGISTRIES) || application.stream().anyMatch(name::startsWith)) {
            return LockReader.read(type, true);
        }
        return FRAMEWORKS.stream().anyMatch(name::startsWith) ? Map.of() : LockReader.read(type, false);
    }

    /** An agent moves the offsets, but keeps the lines. A lock then counts if it covers the whole line. */
    private static List<Kind> locksOf(StackFrame frame, Map<String, List<Call>> methods) {
        return methods.getOrDefault(frame.getMethodName() + frame.getDescriptor(), List.of()).stream()
                .filter(call -> call.line() == frame.getLineNumber())
                .min(Comparator.comparing((Call call) -> call.offset() != frame.getByteCodeIndex())
                        .thenComparing(call -> call.locks().size()))
                .map(Call::locks)
                .orElse(List.of());
    }
}
