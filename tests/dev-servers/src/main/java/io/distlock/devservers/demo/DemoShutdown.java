package io.distlock.devservers.demo;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/** Keeps a demo quiet after Ctrl-C, which stops all its processes at once and therefore fails the calls between them. */
public final class DemoShutdown {

    private DemoShutdown() {}

    /** Once the JVM shuts down, discards uncaught exceptions and all log output except the sample's own. */
    public static void silenceOnExit() {
        LoggingSystem logging = LoggingSystem.get(DemoShutdown.class.getClassLoader());
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> silence(logging), "demo-shutdown"));
        } catch (IllegalStateException alreadyShuttingDown) {
            silence(logging);
        }
    }

    private static void silence(LoggingSystem logging) {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {});
        logging.setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.OFF);
        for (LoggerConfiguration logger : logging.getLoggerConfigurations()) {
            if (!logger.getName().startsWith("io.distlock.samples")) {
                logging.setLogLevel(logger.getName(), LogLevel.OFF);
            }
        }
    }
}
