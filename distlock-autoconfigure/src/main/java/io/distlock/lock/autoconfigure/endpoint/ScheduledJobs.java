package io.distlock.lock.autoconfigure.endpoint;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockKey;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.util.ClassUtils;

/**
 * The scheduled methods of this process that run under a lock of ours. Thread-safe.
 *
 * @param hasLocksOfShedLock whether the locks of ShedLock are ours
 */
record ScheduledJobs(
        ObjectProvider<ScheduledTaskHolder> schedules,
        UnaryOperator<String> placeholders,
        BooleanSupplier hasLocksOfShedLock) {

    /** By its name, as it is in a module of ShedLock that an application may lack. */
    private static final String SCHEDULER_LOCK = "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

    private static final String SHEDLOCK = "shedlock";

    /**
     * One method.
     *
     * @param method with the simple name of its class
     * @param lock name of the lock
     * @param key null if only a call can tell it
     */
    record ScheduledJob(String method, String lock, @Nullable LockKey key) {

        boolean runsUnder(LockKey taken) {
            return key == null ? taken.name().equals(lock) : taken.equals(key);
        }
    }

    List<ScheduledJob> all() {
        return schedules.stream()
                .flatMap(schedule -> schedule.getScheduledTasks().stream())
                .flatMap(task -> jobs(task.getTask().getRunnable().toString()))
                .distinct()
                .toList();
    }

    /** A scheduled method says its name, with that of its class, as the endpoint {@code scheduledtasks} shows it. */
    private Stream<ScheduledJob> jobs(String task) {
        int dot = task.lastIndexOf('.');
        Class<?> type = dot < 0 ? null : type(task.substring(0, dot));
        if (type == null) {
            return Stream.empty();
        }
        String name = task.substring(dot + 1);
        return Arrays.stream(type.getDeclaredMethods())
                .filter(method -> method.getName().equals(name) && method.getParameterCount() == 0)
                .flatMap(method -> job(type.getSimpleName() + "." + name, method));
    }

    private Stream<ScheduledJob> job(String title, Method method) {
        DistributedLock lock = AnnotatedElementUtils.findMergedAnnotation(method, DistributedLock.class);
        if (lock != null) {
            String name = placeholders.apply(lock.name().isEmpty() ? lock.value() : lock.name());
            boolean hasKey = !lock.key().isEmpty() || lock.keys().length > 0;
            return Stream.of(new ScheduledJob(title, name, hasKey ? null : LockKey.of(name)));
        }
        MergedAnnotation<?> shedLock =
                MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY).get(SCHEDULER_LOCK);
        if (!shedLock.isPresent() || !hasLocksOfShedLock.getAsBoolean()) {
            return Stream.empty();
        }
        String name = placeholders.apply(shedLock.getString("name"));
        return Stream.of(new ScheduledJob(title, SHEDLOCK, LockKey.of(SHEDLOCK, name)));
    }

    private static @Nullable Class<?> type(String name) {
        try {
            return ClassUtils.forName(name, ScheduledJobs.class.getClassLoader());
        } catch (ClassNotFoundException | LinkageError e) {
            return null;
        }
    }
}
