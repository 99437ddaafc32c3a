package io.distlock.txn.autoconfigure.synchronization;

import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.autoconfigure.synchronization.ThreadLocalScan.Use;
import io.distlock.txn.engine.TransactionProblems;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * The thread-local values of callbacks that run later than Spring would run them. State that a callback always removes, and its own list or flag
 * that it resets, leave the thread with it. Otherwise, the next transaction there would add to a list that nothing runs. Any other value stays for
 * the rest of the request, and the callback gets a copy if it is immutable. Confined to one thread at a time.
 */
final class CallbackThreadLocals {

    private static final Log logger = LogFactory.getLog(CallbackThreadLocals.class);

    /** Each class is scanned only once. */
    private static final ClassValue<Map<String, Map<Field, Use>>> SCANS = new ClassValue<>() {
        @Override
        protected Map<String, Map<Field, Use>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private final Map<ThreadLocal<@Nullable Object>, @Nullable Object> values = new HashMap<>();

    private final Set<ThreadLocal<?>> moved = new HashSet<>();

    /** Values that a callback removes, but that the rest of the request may need. */
    private final Map<ThreadLocal<@Nullable Object>, Object> remaining = new HashMap<>();

    /** With the callback that uses each. */
    private final Map<Field, Class<?>> unsafe = new HashMap<>();

    /** Mutable values that a callback in an initiator only reads. They are a problem only if this thread no longer has them when it runs. */
    private final List<Read> reads = new ArrayList<>();

    private final TransactionProblems problems;
    private final boolean staysOnThread;

    private record Read(Field field, Class<?> callback, ThreadLocal<?> local, Object value) {}

    private CallbackThreadLocals(TransactionProblems problems, boolean staysOnThread) {
        this.problems = problems;
        this.staysOnThread = staysOnThread;
    }

    static CallbackThreadLocals take(
            List<TransactionSynchronization> synchronizations, TransactionProblems problems, boolean staysOnThread) {
        CallbackThreadLocals taken = new CallbackThreadLocals(problems, staysOnThread);
        for (TransactionSynchronization synchronization : synchronizations) {
            try {
                taken.inspect(synchronization);
            } catch (RuntimeException | LinkageError e) {
                logger.debug("Cannot inspect " + synchronization.getClass().getName(), e);
            }
        }
        taken.unsafe.forEach((field, callback) ->
                problems.reportAtCommit(TransactionProblem.CALLBACK_THREAD_LOCAL, describe(field, callback)));
        return taken;
    }

    /** Moves the values that the next request must not find on this thread. */
    void takeRemaining() {
        for (ThreadLocal<@Nullable Object> local : remaining.keySet()) {
            if (Objects.equals(remaining.get(local), local.get())) {
                move(local);
            }
        }
    }

    /** Runs a callback with the values, and keeps its changes for the next one. A change of a copy also applies to this thread, unless the request has set another value since. */
    void apply(Runnable callback) {
        reportMissedReads();
        Map<ThreadLocal<?>, @Nullable Object> given = new HashMap<>(values);
        swap();
        try {
            callback.run();
        } finally {
            values.replaceAll((local, own) ->
                    moved.contains(local) || !Objects.equals(own, given.get(local)) ? own : local.get());
            swap();
        }
    }

    private void swap() {
        for (Map.Entry<ThreadLocal<@Nullable Object>, @Nullable Object> entry : values.entrySet()) {
            Object value = entry.setValue(entry.getKey().get());
            if (value == null) {
                entry.getKey().remove();
            } else {
                entry.getKey().set(value);
            }
        }
    }

    private void inspect(TransactionSynchronization synchronization) {
        if (SynchronizationKind.EVENT_LISTENER.matches(synchronization)) {
            SpringInternals.listenerMethodOf(synchronization)
                    .ifPresent(method ->
                            take(method.getDeclaringClass(), Pattern.quote(method.getName()), List.of(), false));
        } else if (ThreadLocalScan.isOfApplication(synchronization.getClass())) {
            List<Object> reachable = withFields(synchronization);
            take(ClassUtils.getUserClass(synchronization), "afterCommit|afterCompletion", reachable, true);
            reachable.stream().filter(one -> one.getClass().isHidden()).forEach(this::inspectLambda);
        }
    }

    /** @param alwaysRuns false for a listener, which depends on its phase and condition */
    private void take(Class<?> callback, String methods, List<Object> owners, boolean alwaysRuns) {
        scan(callback, methods).forEach((field, use) -> {
            ThreadLocal<@Nullable Object> local = resolve(field, owners);
            if (local == null) {
                unsafe.put(field, callback);
                return;
            }
            if (moved.contains(local)) {
                return;
            }
            Object value = local.get();
            boolean resets = use != Use.READ && use != Use.CHANGE;
            if ((resets && ThreadLocalScan.isOwn(field, callback) && isBookkeeping(value))
                    || (alwaysRuns && use == Use.REMOVAL && isState(value))) {
                move(local);
                unsafe.remove(field);
                return;
            }
            if (alwaysRuns
                    && value != null
                    && (use == Use.REMOVAL || (use == Use.DELEGATED_REMOVAL && isBookkeeping(value)))) {
                remaining.put(local, value);
            }
            // A mutable value that stays on this thread cannot be shared with another.
            boolean isCopied = value == null || isImmutable(value);
            if (isCopied) {
                values.put(local, value);
            }
            if (value != null && use == Use.READ && !isCopied && staysOnThread) {
                reads.add(new Read(field, callback, local, value));
            } else if (value != null && !(isCopied && use == Use.READ)) {
                unsafe.put(field, callback);
            }
        });
    }

    private void move(ThreadLocal<@Nullable Object> local) {
        values.put(local, local.get());
        local.remove();
        moved.add(local);
        reads.removeIf(read -> read.local().equals(local));
    }

    /** Whether a transaction can collect its work in the value, as opposed to an identifier such as a tenant's. */
    private static boolean isState(@Nullable Object value) {
        return isBookkeeping(value)
                || (value instanceof Record
                        ? !withFields(value).stream().allMatch(CallbackThreadLocals::isImmutable)
                        : value != null && !isImmutable(value));
    }

    /** Unlike a tenant or user, pending actions and a registered callback or flag are of no use to the rest of the request. */
    private static boolean isBookkeeping(@Nullable Object value) {
        return value instanceof TransactionSynchronization
                || value instanceof Collection
                || value instanceof Map
                || Objects.equals(value, true);
    }

    /** The class of a lambda does not reveal which method it runs, so a use by any lambda of its host is reported. */
    private void inspectLambda(Object lambda) {
        String name = lambda.getClass().getName();
        Class<?> nestHost = lambda.getClass().getNestHost();
        Class<?> host = Stream.of(nestHost.getNestMembers())
                .filter(member -> name.startsWith(member.getName() + "$$Lambda"))
                .findFirst()
                .orElse(nestHost);
        scan(host, "lambda\\$.*").forEach((field, use) -> {
            ThreadLocal<@Nullable Object> local = resolve(field, withFields(lambda));
            if (use != Use.READ && (local == null || (!moved.contains(local) && local.get() != null))) {
                unsafe.put(field, host);
            } else if (local != null
                    && !moved.contains(local)
                    && local.get() != null
                    && isImmutable(Objects.requireNonNull(local.get()))) {
                values.put(local, local.get());
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // an equal object would not have the changes of the request
    private void reportMissedReads() {
        reads.stream().filter(read -> read.local().get() != read.value()).forEach(read -> problems.application()
                .warn(TransactionProblem.CALLBACK_THREAD_LOCAL, describe(read.field(), read.callback())));
    }

    private static Object[] describe(Field field, Class<?> callback) {
        return new Object[] {callback.getName(), field.getDeclaringClass().getName(), field.getName()};
    }

    private static Map<Field, Use> scan(Class<?> callback, String methods) {
        return SCANS.get(callback)
                .computeIfAbsent(
                        methods,
                        any -> ThreadLocalScan.of(
                                callback, Pattern.compile(methods).asMatchPredicate()));
    }

    private static boolean isImmutable(Object value) {
        return value instanceof String
                || value instanceof Enum
                || value instanceof UUID
                || value instanceof Record
                || ClassUtils.isPrimitiveWrapper(value.getClass());
    }

    @SuppressWarnings("unchecked")
    private static @Nullable ThreadLocal<@Nullable Object> resolve(Field field, List<Object> owners) {
        Object owner = owners.stream()
                .filter(field.getDeclaringClass()::isInstance)
                .findFirst()
                .orElse(null);
        return owner == null && !Modifier.isStatic(field.getModifiers())
                ? null
                : (ThreadLocal<@Nullable Object>) ReflectionUtils.getField(field, owner);
    }

    /** Returns the object and the values of its fields, which include its enclosing instance. */
    private static List<Object> withFields(Object object) {
        List<Object> reachable = new ArrayList<>(List.of(object));
        ReflectionUtils.doWithFields(
                object.getClass(),
                field -> Optional.ofNullable(ReflectionUtils.getField(field, object))
                        .ifPresent(reachable::add),
                field -> !Modifier.isStatic(field.getModifiers()) && ApplicationFields.tryOpen(field));
        return reachable;
    }
}
