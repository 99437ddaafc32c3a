package io.distlock.txn.autoconfigure.messaging;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.Channel;
import io.distlock.devservers.WorkerEvent;
import io.distlock.txn.messaging.RabbitMessage;
import io.distlock.txn.messaging.TransactionalMessages;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

/**
 * An instance of a service in its own JVM that stores and relays messages. It also runs on released builds, so it uses only their API. Its
 * arguments are properties. The table {@code delivery} stands in for RabbitMQ.
 *
 * <p>Each command is followed by an id, and reports {@code done}. {@code store} commits one message for each key, with the id as its body.
 * {@code stop} and {@code start} close and run the application. After {@code block}, publications report {@code blocked} and never end.
 */
public final class RelayWorker {

    static final int KEYS = 16;

    private RelayWorker() {}

    public static void main(String[] properties) throws IOException {
        ConfigurableApplicationContext context = run(properties);
        WorkerEvent.tell(System.out, "ready", "id", "relay", "released", isReleased());
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ", 2);
            switch (words[0]) {
                case "store" -> store(context, words[1]);
                case "stop" -> context.close();
                case "start" -> context = run(properties);
                case "block" -> context.getBean(Application.class).isBlocked.set(true);
                default -> throw new IllegalArgumentException("Unknown command: " + line);
            }
            WorkerEvent.tell(System.out, "done", "id", words[1]);
        }
        System.exit(0);
    }

    private static ConfigurableApplicationContext run(String[] properties) {
        return new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .run();
    }

    private static boolean isReleased() {
        return TransactionalMessages.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .getPath()
                .contains("/distlock/released/");
    }

    private static void store(ApplicationContext context, String body) {
        TransactionalMessages messages = context.getBean(TransactionalMessages.class);
        context.getBean(TransactionOperations.class).executeWithoutResult(status -> {
            for (int key = 0; key < KEYS; key++) {
                messages.send(RabbitMessage.of("orders", "key-" + key, body));
            }
        });
    }

    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration",
                "org.springframework.boot.artemis.autoconfigure.ArtemisAutoConfiguration"
            })
    static class Application {

        private final AtomicBoolean isBlocked = new AtomicBoolean();

        @Bean
        RabbitTemplate rabbitTemplate(JdbcTemplate jdbc, @Value("${test.relay}") String relay) {
            Channel channel = stub(Channel.class, (proxy, method, arguments) -> {
                if (method.getName().equals("basicPublish")) {
                    blockIfRequested();
                    jdbc.update(
                            "INSERT INTO delivery (relay, routing_key, body) VALUES (?, ?, ?)",
                            relay,
                            arguments[1],
                            new String((byte[]) arguments[arguments.length - 1], UTF_8));
                }
                return method.getReturnType() == boolean.class ? true : null; // open, and confirms everything
            });
            com.rabbitmq.client.Connection client =
                    stubReturning(com.rabbitmq.client.Connection.class, "openChannel", Optional.of(channel));
            Connection connection = stubReturning(Connection.class, "getDelegate", client);
            return new RabbitTemplate(stubReturning(ConnectionFactory.class, "createConnection", connection));
        }

        private void blockIfRequested() throws InterruptedException {
            if (isBlocked.get()) {
                WorkerEvent.tell(System.out, "blocked", "id", "relay");
                new CountDownLatch(1).await();
            }
        }

        private static <T> T stubReturning(Class<T> type, String name, Object result) {
            return stub(type, (proxy, method, arguments) -> method.getName().equals(name) ? result : null);
        }

        /** Mockito would add seconds to the start of each process. */
        private static <T> T stub(Class<T> type, InvocationHandler handler) {
            return type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(),
                    new Class<?>[] {type},
                    (proxy, method, arguments) -> method.getDeclaringClass() == Object.class
                            ? method.invoke(handler, arguments)
                            : handler.invoke(proxy, method, arguments)));
        }
    }
}
