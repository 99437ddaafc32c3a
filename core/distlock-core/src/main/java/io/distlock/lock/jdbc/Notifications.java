package io.distlock.lock.jdbc;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.diagnostics.BackgroundJob;
import io.distlock.jdbc.Sql;
import io.distlock.lock.LockKey;
import io.distlock.lock.rules.Hint;
import io.distlock.lock.spi.Owner;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers wake-up notifications through PostgreSQL's LISTEN and NOTIFY, and holds a connection while calls wait. It does not listen behind
 * a {@link Pooler}, where LISTEN would stay on a session that other clients use.
 *
 * <p>The store's statements regularly send it a test notification. If one does not arrive, they may have followed their address to another
 * server, so the connection is replaced. Thread-safe.
 */
final class Notifications {

    private static final Logger log = LoggerFactory.getLogger(Notifications.class);

    private static final int CHANNEL_LENGTH_MAX = 63;
    private static final String TEST = "test";
    private static final Duration TEST_MAX = Duration.ofSeconds(2);
    private static final Duration TEST_INTERVAL = Duration.ofSeconds(10);
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final Duration IDLE_MAX = Duration.ofSeconds(10);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(1);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofMinutes(1);

    private final ThreadFactory threads = DaemonThreads.named("distlock-jdbc-hints");
    private final Connections connections;
    private final StepRunner steps;
    private final Set<String> processes;
    private final Consumer<List<Rows.GivenHint>> receiver;
    private final BackgroundJob job = BackgroundJob.frequent(
            log, "Waiting for locks is slower because the store cannot listen for notifications");
    private @Nullable Thread thread; // this and the next two are guarded by this
    private long wantedUntilNanos;
    private long notBeforeNanos = System.nanoTime();
    private volatile boolean hears;
    private volatile boolean pooled;
    private volatile boolean closed;

    /**
     * Listens to nothing yet.
     *
     * @param processes those that are listened for; may grow
     * @param receiver called on a thread of its own
     */
    Notifications(
            Connections connections, StepRunner steps, Set<String> processes, Consumer<List<Rows.GivenHint>> receiver) {
        this.connections = connections;
        this.steps = steps;
        this.processes = processes;
        this.receiver = receiver;
    }

    private static String channelOf(String process) {
        String channel = "distlock_" + process;
        return channel.substring(0, Math.min(channel.length(), CHANNEL_LENGTH_MAX));
    }

    static String textOf(Rows.GivenHint hint) {
        return hint.hint() + " " + hint.key().id() + " " + hint.owner().value();
    }

    /** Whether offers arrive, so that nobody has to look for them often. */
    boolean arrive() {
        return hears;
    }

    /** Present while listening keeps failing. */
    Optional<String> warning() {
        return job.warning();
    }

    /** Sends hints to other processes, whether they listen or not. */
    void send(List<Rows.GivenHint> hints) {
        steps.run(new QueryStep<>(
                "wake-up notification",
                (table, session) -> send(
                        session.connection(),
                        hints.stream()
                                .flatMap(
                                        hint -> Stream.of(channelOf(hint.owner().process()), textOf(hint)))
                                .toList())));
    }

    private static int send(Connection connection, List<String> channelsAndTexts) throws SQLException {
        String places = "(CAST(? AS TEXT), CAST(? AS TEXT))";
        int messages = channelsAndTexts.size() / 2;
        try (PreparedStatement statement = connection.prepareStatement("SELECT pg_notify(channel, text) FROM (VALUES "
                + places + (", " + places).repeat(messages - 1) + ") AS messages (channel, text)")) {
            for (int i = 0; i < channelsAndTexts.size(); i++) {
                statement.setString(i + 1, channelsAndTexts.get(i));
            }
            statement.execute();
            return messages;
        }
    }

    /** Listens for some time from now on, if it can. */
    synchronized void want() {
        long now = System.nanoTime();
        wantedUntilNanos = now + IDLE_MAX.toNanos();
        if (thread == null && !closed && !pooled && now - notBeforeNanos >= 0) {
            thread = threads.newThread(this::listen);
            thread.start();
        }
    }

    private synchronized boolean isWanted() {
        return !closed && wantedUntilNanos - System.nanoTime() > 0;
    }

    /** Lets its connection go back, for a moment: whoever closes the pool next would break it. */
    void close() {
        closed = true;
        Thread listening = listening();
        if (listening == null) {
            return;
        }
        sendTest(); // ends its wait for messages
        try {
            listening.join(CLOSE_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized @Nullable Thread listening() {
        return thread;
    }

    private void listen() {
        boolean worked = false;
        try (Connections.Borrowed borrowed = connections.borrow()) {
            try {
                pooled = Pooler.isBehind(borrowed.connection());
                worked = !pooled && listenOn(borrowed);
            } catch (SQLException e) {
                borrowed.end();
                throw e;
            }
        } catch (SQLException e) {
            job.failed(e);
        } finally {
            ended(worked);
        }
    }

    private synchronized void ended(boolean worked) {
        hears = false;
        thread = null;
        notBeforeNanos = System.nanoTime() + (worked ? 0 : PAUSE_AFTER_FAILURE.toNanos());
    }

    /** Returns whether the first test notification arrived. */
    private boolean listenOn(Connections.Borrowed borrowed) throws SQLException {
        Connection connection = borrowed.connection();
        PGConnection postgres = connection.unwrap(PGConnection.class);
        for (String process : processes) {
            Sql.execute(connection, "LISTEN \"" + channelOf(process) + "\"");
        }
        hears = hearsItself(postgres);
        boolean worked = hears;
        boolean testArrived = true;
        long tested = System.nanoTime();
        for (long checked = tested; worked && isWanted(); ) {
            testArrived |= receive(postgres, ROUND);
            if (System.nanoTime() - tested >= (testArrived ? TEST_INTERVAL : TEST_MAX).toNanos()) {
                if (!testArrived) {
                    borrowed.end(); // the pool would hand it out for locks
                    return true;
                }
                sendTest();
                testArrived = false;
                tested = System.nanoTime();
            }
            if (System.nanoTime() - checked >= ROUND.toNanos()) {
                Sql.execute(connection, "SELECT 1"); // a dead connection would be silent, too
                checked = System.nanoTime();
            }
        }
        Sql.execute(connection, "UNLISTEN *");
        return worked;
    }

    private boolean hearsItself(PGConnection postgres) throws SQLException {
        sendTest();
        long start = System.nanoTime();
        while (System.nanoTime() - start < TEST_MAX.toNanos()) {
            if (receive(postgres, TEST_MAX)) {
                job.succeeded();
                return true;
            }
        }
        job.failed(new TimeoutException("a test notification did not arrive"));
        return false;
    }

    private void sendTest() {
        String channel = channelOf(processes.iterator().next());
        steps.run(new QueryStep<>(
                "test of notifications", (table, session) -> send(session.connection(), List.of(channel, TEST))));
    }

    /** Returns whether the test was among what arrived. */
    private boolean receive(PGConnection postgres, Duration patience) throws SQLException {
        boolean test = false;
        List<Rows.GivenHint> hints = new ArrayList<>();
        PGNotification[] arrived = postgres.getNotifications((int) patience.toMillis());
        for (PGNotification notification : arrived == null ? new PGNotification[0] : arrived) {
            String text = notification.getParameter();
            if (text.equals(TEST)) {
                test = true;
            } else {
                hintIn(text).ifPresent(hints::add);
            }
        }
        receiver.accept(hints);
        return test;
    }

    /** Inverse of {@link #textOf}, without the id of the row; empty for anything else. */
    static Optional<Rows.GivenHint> hintIn(String text) {
        String[] words = text.split(" ", -1);
        if (words.length != 3) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    new Rows.GivenHint("", Hint.valueOf(words[0]), LockKey.parse(words[1]), Owner.parse(words[2])));
        } catch (IllegalArgumentException e) {
            log.debug("Ignored a notification that is not a lock wake-up", e);
            return Optional.empty();
        }
    }
}
