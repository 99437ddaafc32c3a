package io.distlock.generated;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;

/** Collects distlock's warnings per run. Thread-safe. */
final class Warnings extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final List<Logger> loggers = Stream.of("io.distlock.txn", "io.distlock.spring", "io.distlock.problems")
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

    /** Also counts the problems of an application, because each is logged only once. */
    void observe(BeanFactory application) {
        ApplicationProblems.of(application)
                .counts()
                .observe((key, count) -> messages.add(key.problem().tag()));
    }

    /** Returns the warnings since the last call, and the tag of each problem that has occurred. */
    List<String> take() {
        List<String> taken = new ArrayList<>();
        messages.drainTo(taken);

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
}
