package io.distlock.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.devservers.RabbitServer;
import io.distlock.devservers.TcpProxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.amqp.core.BindingBuilder;
import org.springframework.amqp.core.Message;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.core.TopicExchange;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitAdmin;
import org.springframework.amqp.rabbit.core.RabbitTemplate;

/** The installed RabbitMQ. Thread-safe if each destination is read by one thread at a time. */
final class TestRabbit implements TestBroker {

    /** Also routes the keys {@code <destination>.*} to each destination. */
    static final String TOPIC_EXCHANGE = "amq.topic";

    private final RabbitServer server;
    private final CachingConnectionFactory connections;
    private final RabbitTemplate template;
    private final Map<String, List<Received>> taken = new ConcurrentHashMap<>();
    private final TcpProxy network;

    TestRabbit() {
        this("distlock");
    }

    /** The node's name is part of the cluster's default name. */
    TestRabbit(String node) {
        this.server = RabbitServer.start(node);
        this.connections = new CachingConnectionFactory(server.host(), server.port());
        this.template = new RabbitTemplate(connections);
        this.network = TcpProxy.start(server.host(), server.port());
    }

    @Override
    public int port() {
        return server.port();
    }

    @Override
    public TcpProxy network() {
        return network;
    }

    @Override
    public List<String> arguments(int port) {
        return List.of("--shop.broker=rabbit", "--spring.rabbitmq.addresses=127.0.0.1:" + port);
    }

    @Override
    public void declare(String destination) {
        Queue queue = new Queue(destination);
        admin().declareQueue(queue);
        admin().declareBinding(BindingBuilder.bind(queue)
                .to(new TopicExchange(TOPIC_EXCHANGE))
                .with(destination + ".*"));
    }

    @Override
    public List<Received> received(String destination) {
        List<Received> received = taken.computeIfAbsent(destination, name -> new ArrayList<>());
        for (Message message = take(destination); message != null; message = take(destination)) {
            Map<String, String> headers = new HashMap<>();
            message.getMessageProperties()
                    .getHeaders()
                    .forEach((name, value) -> headers.put(name, String.valueOf(value)));
            received.add(new Received(
                    String.valueOf(message.getMessageProperties().getReceivedRoutingKey()),
                    new String(message.getBody(), UTF_8),
                    headers));
        }
        return List.copyOf(received);
    }

    RabbitAdmin admin() {
        return new RabbitAdmin(connections);
    }

    @Nullable
    Message take(String queue) {
        return template.receive(queue);
    }

    @Override
    public void close() {
        network.close();
        connections.destroy();
        server.close();
    }
}
