package com.example.probe;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.logging.ConsoleHandler;
import java.util.logging.Formatter;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;

/**
 * Closes the application context at the end of standard input, and reports the threads that outlive it. A signal would lose Tomcat's
 * warnings, because java.util.logging removes its handlers in its own shutdown hook.
 */
class Shutdown {

    /** A thread that was told to stop needs time to end. Only a leak uses up this limit. */
    private static final Duration LIMIT = Duration.ofSeconds(20);

    /** The shared threads of the JDK and of libraries, which end with the process, after an idle time or by garbage collection. */
    private static final Pattern SHARED = Pattern.compile("DestroyJavaVM|ForkJoinPool.*|CompletableFutureDelayScheduler"
            + "|HttpClient-.*|PostgreSQL-JDBC-.*|(parallel|boundedElastic)-.*");

    @EventListener
    void ready(ApplicationReadyEvent event) {
        new Thread(() -> closeAtEndOfInput(event.getApplicationContext()), "probe-shutdown").start();
    }

    private static void closeAtEndOfInput(ConfigurableApplicationContext context) {
        try {
            System.in.readAllBytes();
            keepPrintingWarnings();
            // Prevents a collection during the shutdown, which could end the thread of an HttpClient before Tomcat finds it.
            System.gc();
            context.close();
            reportThreads();
            Events.add("closed", "");
            System.exit(0);
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Spring Boot removes its bridge from java.util.logging before Tomcat checks for leaks. */
    private static void keepPrintingWarnings() {
        ConsoleHandler console = new ConsoleHandler();
        console.setLevel(Level.WARNING);
        console.setFormatter(new Formatter() {
            @Override
            public String format(LogRecord entry) {
                return "WARN %s: %s%n".formatted(entry.getLoggerName(), formatMessage(entry));
            }
        });
        Logger.getLogger("").addHandler(console);
    }

    private static void reportThreads() throws InterruptedException {
        Thread own = Thread.currentThread();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread != own && own.getThreadGroup().parentOf(thread.getThreadGroup()) && !SHARED.matcher(thread.getName()).matches()) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
                if (thread.isAlive()) {
                    Events.add("thread", thread.getName());
                }
            }
        }
    }
}
