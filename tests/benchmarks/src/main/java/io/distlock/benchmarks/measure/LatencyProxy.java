package io.distlock.benchmarks.measure;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * A TCP proxy on loopback that forwards each request a given time after it arrived, and each response at once.
 *
 * <p>Delays overlap as they do on a network, so pipelined requests do not wait for each other. Two threads per connection read. One
 * thread writes the requests of all connections, which assumes that the server keeps reading.
 *
 * <p>Thread-safe.
 */
final class LatencyProxy implements Route {

    private static final int BACKLOG = 200;
    private static final int READ_BYTES_MAX = 64 * 1024;
    private static final int IN_FLIGHT_MAX = 10_000;

    private interface Task {

        void run() throws IOException, InterruptedException;
    }

    private record Delivery(long dueNanos, Socket server, Task action) {}

    private final ServerSocket listener;
    private final int serverPort;
    private final Supplier<Duration> latency;
    private final BlockingQueue<Delivery> inFlight = new ArrayBlockingQueue<>(IN_FLIGHT_MAX);
    private final Set<Socket> clients = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> new Thread(task, "latency-proxy"));

    private LatencyProxy(int serverPort, Supplier<Duration> latency) throws IOException {
        this.listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
        this.serverPort = serverPort;
        this.latency = latency;
    }

    static LatencyProxy start(int serverPort, Supplier<Duration> latency) throws IOException {
        LatencyProxy proxy = new LatencyProxy(serverPort, latency);
        proxy.spawn(proxy::accept, proxy.listener);
        proxy.spawn(proxy::deliver, proxy.listener);
        return proxy;
    }

    @Override
    public int port() {
        return listener.getLocalPort();
    }

    @Override
    public void close() {
        closeQuietly(listener);
        clients.forEach(LatencyProxy::closeQuietly);
        threads.shutdownNow();
    }

    private void accept() throws IOException {
        while (!listener.isClosed()) {
            Socket client = listener.accept();
            clients.add(client);
            spawn(() -> serve(client), client);
        }
    }

    private void serve(Socket client) throws IOException {
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            spawn(() -> readRequests(client, server), server);
            server.getInputStream().transferTo(client.getOutputStream());
        } finally {
            clients.remove(client);
            client.close();
        }
    }

    private void readRequests(Socket client, Socket server) throws IOException, InterruptedException {
        InputStream requests = client.getInputStream();
        byte[] buffer = new byte[READ_BYTES_MAX];
        for (int length = requests.read(buffer); length >= 0; length = requests.read(buffer)) {
            byte[] request = Arrays.copyOf(buffer, length);
            delay(server, () -> server.getOutputStream().write(request));
        }
        delay(server, server::shutdownOutput);
    }

    private void delay(Socket server, Task action) throws InterruptedException {
        inFlight.put(new Delivery(System.nanoTime() + latency.get().toNanos(), server, action));
    }

    /** The delay rarely changes, so the head of the queue is due first. */
    private void deliver() throws InterruptedException {
        while (!listener.isClosed()) {
            Delivery next = inFlight.take();
            while (next.dueNanos() - System.nanoTime() > 0) {
                LockSupport.parkNanos(next.dueNanos() - System.nanoTime());
            }
            attempt(next.action(), next.server());
        }
    }

    private void spawn(Task task, Closeable closedOnFailure) {
        threads.execute(() -> attempt(task, closedOnFailure));
    }

    /** The client learns of a failure through its closed connection. */
    private static void attempt(Task task, Closeable closedOnFailure) {
        try {
            task.run();
        } catch (IOException e) {
            closeQuietly(closedOnFailure);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closeQuietly(closedOnFailure);
        }
    }

    private static void closeQuietly(Closeable socket) {
        try {
            socket.close();
        } catch (IOException e) {
            // the socket is unusable either way
        }
    }
}
