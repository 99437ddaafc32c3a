package io.distlock.generated;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.distlock.spring.settings.StrictMode;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ReflectionUtils;

/** Collects distlock's warnings per run. Thread-safe. */
final class Warnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final List<Logger> loggers = Stream.of("io.distlock.txn", "io.distlock.spring")
            .map(name -> (Logger) LoggerFactory.getLogger(name))
            .toList();
    private final List<Runnable> restoring = new ArrayList<>();
    private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();

    Warnings() {
        start();
        for (Logger logger : loggers) {
            Level level = logger.getLevel();
            restoring.add(() -> {
                logger.setLevel(level);
                logger.setAdditive(true);
                logger.detachAppender(this);
            });
            logger.setLevel(Level.WARN);
            logger.setAdditive(false);
            logger.addAppender(this);
        }
    }

    /** Returns the warnings since the last call, and makes each {@link StrictMode} of the application forget that it has logged them. */
    List<String> take(ConfigurableListableBeanFactory beans) {
        List<String> taken = new ArrayList<>();
        if (messages.drainTo(taken) > 0) {
            Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
            Stream.of(beans.getSingletonNames()).forEach(name -> forget(beans.getSingleton(name), visited));
        }
        return taken;
    }

    @Override
    public void close() {
        restoring.forEach(Runnable::run);
    }

    @Override
    protected void append(ILoggingEvent event) {
        messages.add(event.getFormattedMessage());
    }

    /** An instance that this search misses causes a false failure, never a false excuse. */
    private static void forget(@Nullable Object object, Set<Object> visited) {
        if (object == null || !visited.add(object)) {
            return;
        }
        if (object instanceof StrictMode
                && ReflectionTestUtils.getField(object, "reported") instanceof Set<?> reported) {
            reported.clear();
        } else if (object instanceof Advised proxy) {
            Stream.of(proxy.getAdvisors()).forEach(advisor -> forget(advisor.getAdvice(), visited));
            if (proxy.getTargetSource() instanceof SingletonTargetSource source) {
                forget(source.getTarget(), visited);
            }
        } else if (object instanceof Optional<?> optional) {
            forget(optional.orElse(null), visited);
        } else if (object instanceof Map<?, ?> map) {
            forget(map.values(), visited);
        } else if (object instanceof Collection<?> collection) {
            Stream.of(collection.toArray()).forEach(element -> forget(element, visited));
        } else {
            ReflectionUtils.doWithFields(
                    object.getClass(),
                    field -> {
                        field.setAccessible(true);
                        forget(field.get(object), visited);
                    },
                    field -> field.getDeclaringClass().getName().startsWith("io.distlock."));
        }
    }
}
