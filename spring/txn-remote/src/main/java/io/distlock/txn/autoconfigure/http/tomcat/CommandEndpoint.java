package io.distlock.txn.autoconfigure.http.tomcat;

import io.distlock.concurrent.ThreadPools;
import io.distlock.txn.remote.RemoteHeaders;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.channels.SelectionKey;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.apache.tomcat.util.threads.TaskThreadFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Serves phase-two commands, log queries and {@linkplain io.distlock.txn.remote.LaterCalls later calls} on separate threads while all request
 * threads are busy. Those threads may be waiting for a row that stays locked until such a request is served. Later calls have their own
 * limit, equal to that of the request threads, because they can wait for a command too.
 *
 * <p>Tomcat queues a connection before it reads the request, so a filter or valve would come too late. While the pool is saturated, this
 * endpoint therefore reads the start of each new request into the connection's buffer, without blocking or consuming it. Any other
 * request then enters Tomcat's queue as usual. With a free request thread, virtual threads or an executor that is not Tomcat's own
 * {@code ThreadPoolExecutor} class, it does nothing.
 *
 * <p>Thread-safe. Public because Tomcat sets its properties by reflection.
 */
public final class CommandEndpoint extends NioEndpoint {

    /** Commands can block on a database, and must not delay the one that unblocks them. Further ones enter Tomcat's queue. */
    private static final int COMMAND_THREADS_MAX = 200;

    private static final int IDLE_SECONDS = 30;

    /** Its return type differs between Tomcat 10 and 11. */
    private static final Method GET_LOCK = ClassUtils.getMethod(SocketWrapperBase.class, "getLock");

    private final AtomicInteger unclassified = new AtomicInteger();
    private final ThreadLocal<Boolean> isReservedThread = ThreadLocal.withInitial(() -> false);
    private volatile Predicate<RequestStart> isCommand = request -> false;
    private volatile Predicate<RequestStart> isLaterCall = request -> false;
    private volatile @Nullable Threads threads;

    /**
     * All pools start their threads on demand. The classifiers have a task for each pending event, and the lock waiters have a thread for
     * each pending event of a connection that another thread is processing.
     */
    private record Threads(
            ThreadPoolExecutor classifiers,
            ExecutorService lockWaiters,
            ExecutorService commands,
            ExecutorService laterCalls) {}

    CommandEndpoint() {}

    /**
     * Selects the requests that get separate threads.
     *
     * @param path the encoded path prefix of commands, including the context path
     * @param laterCalls tests the values of the header {@link RemoteHeaders#CONTEXT}, without blocking
     */
    void reserveThreadsFor(String path, Predicate<List<String>> laterCalls) {
        isCommand = request -> request.isGetOrPostBelow(path);
        // Tomcat reports -1 for a custom executor, whose limits and hooks must apply to every handler.
        isLaterCall = request -> getMaxThreads() > 0 && laterCalls.test(request.header(RemoteHeaders.CONTEXT));
    }

    @Override
    public void startInternal() throws Exception {
        if (threads == null) {
            int processors = Runtime.getRuntime().availableProcessors(); // for TLS handshakes
            threads = new Threads(
                    ThreadPools.shrinking(
                            processors, Duration.ofSeconds(IDLE_SECONDS), named("distlock-txn-classifier-")),
                    Executors.newCachedThreadPool(named("distlock-txn-classifier-waiting-")),
                    withoutQueue(COMMAND_THREADS_MAX, "distlock-txn-command-"),
                    withoutQueue(Math.max(1, getMaxThreads()), "distlock-txn-later-call-"));
        }
        super.startInternal();
    }

    @Override
    public void stopInternal() {
        Threads started = threads;
        threads = null;
        if (started != null) {
            started.classifiers().shutdown();
            started.lockWaiters().shutdown();
            started.commands().shutdown();
            started.laterCalls().shutdownNow(); // as Tomcat does with its request threads
        }
        super.stopInternal();
    }

    @Override
    public boolean processSocket(SocketWrapperBase<NioChannel> socket, SocketEvent event, boolean dispatch) {
        Threads started = threads;
        if (started == null || !dispatch || !isSaturated() || !mayStartRequest(socket, event)) {
            return super.processSocket(socket, event, dispatch);
        }
        unclassified.incrementAndGet();
        if (tryExecute(started.classifiers(), () -> classifyWithoutWaiting(socket, event, started))) {
            return true;
        }
        unclassified.decrementAndGet();
        return super.processSocket(socket, event, true);
    }

    /** A reserved thread closes its connection, because it would otherwise also handle the next request, which may be any. */
    @Override
    public int getMaxKeepAliveRequests() {
        return isReservedThread.get() ? 1 : super.getMaxKeepAliveRequests();
    }

    /** Unclassified requests count too: they may take the last free threads, and later requests must not overtake them. */
    private boolean isSaturated() {
        return unclassified.get() > 0
                || (getExecutor() instanceof org.apache.tomcat.util.threads.ThreadPoolExecutor pool
                        && pool.getSubmittedCount() >= pool.getMaximumPoolSize());
    }

    /**
     * A connection has a processor in the middle of a request, and after an upgrade to HTTP/2 or WebSocket. A thread takes the processor
     * while it holds the connection's lock, so its absence is conclusive only under that lock.
     */
    private static boolean mayStartRequest(@Nullable SocketWrapperBase<NioChannel> socket, SocketEvent event) {
        return socket != null
                && socket.getCurrentProcessor() == null
                && (event == SocketEvent.OPEN_READ
                        || (event == SocketEvent.OPEN_WRITE
                                && !socket.getSocket().isHandshakeComplete()));
    }

    /** A request can hold the lock of its connection for long, and the few classifiers must remain free for commands. */
    private void classifyWithoutWaiting(SocketWrapperBase<NioChannel> socket, SocketEvent event, Threads started) {
        if (lock(socket).tryLock()) {
            try {
                classify(socket, event, started);
            } finally {
                lock(socket).unlock();
            }
            return;
        }
        if (!tryExecute(started.lockWaiters(), () -> classify(socket, event, started))) {
            classify(socket, event, started);
        }
    }

    private void classify(SocketWrapperBase<NioChannel> socket, SocketEvent event, Threads started) {
        lock(socket).lock();
        try {
            if (socket.getCurrentProcessor() != null) {
                process(socket, event, true); // continues a request, as the completion of an asynchronous one does
            } else if (!socket.isClosed() && hasRequest(socket, event)) {
                if (!startOnReservedThread(socket, started)) {
                    process(socket, SocketEvent.OPEN_READ, true);
                }
            }
        } catch (IOException | RuntimeException e) {
            getLog().debug("The connection ended before its next request", e);
            process(socket, SocketEvent.DISCONNECT, false);
        } finally {
            lock(socket).unlock();
            unclassified.decrementAndGet();
        }
    }

    /** Advances the TLS handshake and reads what has arrived. Without request bytes, the connection returns to the poller. */
    private static boolean hasRequest(SocketWrapperBase<NioChannel> socket, SocketEvent event) throws IOException {
        NioChannel channel = socket.getSocket();
        int awaited = channel.isHandshakeComplete()
                ? 0
                : channel.handshake(event == SocketEvent.OPEN_READ, event == SocketEvent.OPEN_WRITE);
        if (awaited == 0 && socket.isReadyForRead()) {
            return true;
        }
        switch (awaited) {
            case 0, SelectionKey.OP_READ -> socket.registerReadInterest();
            case SelectionKey.OP_WRITE -> socket.registerWriteInterest();
            default -> throw new IOException("The TLS handshake failed");
        }
        return false;
    }

    private boolean startOnReservedThread(SocketWrapperBase<NioChannel> socket, Threads started) {
        socket.getSocketBufferHandler().configureReadBufferForRead();
        RequestStart request = RequestStart.of(socket.getSocketBufferHandler().getReadBuffer());
        return isCommand.test(request)
                ? startOn(started.commands(), socket)
                : isLaterCall.test(request) && startOn(started.laterCalls(), socket);
    }

    private boolean startOn(ExecutorService reserved, SocketWrapperBase<NioChannel> socket) {
        return tryExecute(reserved, () -> {
            isReservedThread.set(true);
            process(socket, SocketEvent.OPEN_READ, false);
        });
    }

    /** Returns false if the pool is full or stopping, or cannot start a thread. */
    private boolean tryExecute(ExecutorService pool, Runnable task) {
        try {
            pool.execute(task);
            return true;
        } catch (RejectedExecutionException fullOrStopping) {
            return false;
        } catch (RuntimeException | OutOfMemoryError e) {
            getLog().warn("Cannot start a thread, so phase-two commands may wait for a free request thread", e);
            return false;
        }
    }

    /** Lets Tomcat handle the event, in its pool or on this thread. */
    private void process(SocketWrapperBase<NioChannel> socket, SocketEvent event, boolean inPool) {
        if (!super.processSocket(socket, event, inPool)) {
            socket.close();
        }
    }

    private static Lock lock(SocketWrapperBase<NioChannel> socket) {
        return (Lock) Objects.requireNonNull(ReflectionUtils.invokeMethod(GET_LOCK, socket));
    }

    private ExecutorService withoutQueue(int threadsMax, String prefix) {
        return new ThreadPoolExecutor(
                0, threadsMax, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), named(prefix));
    }

    private ThreadFactory named(String prefix) {
        int priority = getThreadPriority(); // -1 with a custom executor
        return new TaskThreadFactory(prefix, true, priority < Thread.MIN_PRIORITY ? Thread.NORM_PRIORITY : priority);
    }
}
