package io.distlock.lock.redis;

import io.distlock.devservers.RedisServer;
import io.lettuce.core.cluster.SlotHash;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A proxy for one client that sends each command to one of two servers by its first key, without checking the other keys. */
final class ShardingProxy implements AutoCloseable {

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<RedisServer> shards;
    private volatile int shardsInUse = 2;

    ShardingProxy(RedisServer first, RedisServer second) throws IOException {
        this.shards = List.of(first, second);
        Thread thread = new Thread(this::serve, "sharding-proxy");
        thread.setDaemon(true);
        thread.start();
    }

    String uri() {
        return "redis://127.0.0.1:" + listener.getLocalPort();
    }

    /** Changes the routing, and keeps the connection. */
    void useShards(int count) {
        shardsInUse = count;
    }

    RedisServer shardOf(String key) {
        return shards.get(indexOf(key));
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    private int indexOf(String key) {
        return SlotHash.getSlot(key) % shardsInUse;
    }

    private void serve() {
        try (Socket client = listener.accept();
                Socket first = new Socket(shards.get(0).host(), shards.get(0).port());
                Socket second = new Socket(shards.get(1).host(), shards.get(1).port())) {
            List<Socket> servers = List.of(first, second);
            List<InputStream> replies = List.of(input(first), input(second));
            InputStream commands = input(client);
            while (true) {
                List<String> words = new ArrayList<>();
                byte[] command = read(commands, words);
                if (words.get(0).equals("HELLO")) { // the client falls back to RESP2
                    client.getOutputStream().write("-ERR unknown command 'HELLO'\r\n".getBytes(StandardCharsets.UTF_8));
                    continue;
                }
                int key = words.get(0).startsWith("EVAL") ? 3 : 1;
                int shard = key < words.size() ? indexOf(words.get(key)) : 0;
                servers.get(shard).getOutputStream().write(command);
                client.getOutputStream().write(read(replies.get(shard), new ArrayList<>()));
            }
        } catch (IOException e) {
            // the test or the client has closed the connection
        }
    }

    private static InputStream input(Socket socket) throws IOException {
        return new BufferedInputStream(socket.getInputStream());
    }

    /** Reads one RESP2 value, and collects its bulk strings. */
    private static byte[] read(InputStream in, List<String> words) throws IOException {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        for (int c = 0; c != '\n'; value.write(c)) {
            c = in.read();
            if (c < 0) {
                throw new EOFException();
            }
        }
        String header = value.toString(StandardCharsets.UTF_8).strip();
        if (header.startsWith("*")) {
            for (int left = Integer.parseInt(header.substring(1)); left > 0; left--) {
                value.writeBytes(read(in, words));
            }
        } else if (header.startsWith("$") && !header.equals("$-1")) {
            int length = Integer.parseInt(header.substring(1));
            byte[] text = in.readNBytes(length + 2);
            words.add(new String(text, 0, length, StandardCharsets.UTF_8));
            value.writeBytes(text);
        }
        return value.toByteArray();
    }
}
