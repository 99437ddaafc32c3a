package io.distlock.diagnostics.catalog;

import static io.distlock.diagnostics.DefaultAction.ALWAYS_REJECTED;
import static io.distlock.diagnostics.DefaultAction.NEVER_REJECTED;
import static io.distlock.diagnostics.DefaultAction.REJECTED;
import static io.distlock.diagnostics.DefaultAction.WARN;

import io.distlock.diagnostics.DefaultAction;
import io.distlock.diagnostics.Definition;
import io.distlock.diagnostics.Problem;

/** Transactional messages. */
public enum MessageProblem implements Problem {
    /** Transactional messages cannot reserve connections of their own. Delivery fails while the application's pool is exhausted. */
    SHARED_POOL(
            WARN,
            "Transactional messages share the connections of DataSource '%s', which %s. They use the database that background threads get,"
                    + " and fail while its pool is exhausted.",
            "Set distlock.txn.messages.data-source to a singleton HikariCP or Druid pool for one database."),

    /**
     * {@code spring.kafka.producer.value-serializer} is a JSON serializer, and Spring Cloud Stream's binder inherits it. Its bindings send
     * Base64 strings.
     */
    BINDER_SERIALIZER(
            WARN,
            "Spring Cloud Stream's Kafka binder inherits the JSON serializer in spring.kafka.producer.value-serializer, so bindings"
                    + " without use-native-encoding or a serializer of their own send Base64 strings.",
            "If you set it for transactional messages, remove it. Leave the serializers of spring.kafka.producer to Spring Cloud Stream."
                    + " Declare a KafkaTemplate bean with its own serializers, and name it with withTemplate()"),

    /**
     * A message is sent after its transaction has ended, as from an after-commit listener. It is stored by itself, so a crash or a database
     * failure before that loses it.
     */
    SENT_AFTER_TRANSACTION(
            NEVER_REJECTED,
            "A message was sent after its transaction had ended, as from a @TransactionalEventListener. It is stored by itself, so a crash"
                    + " before that loses it.",
            "Send it from the transactional method or a plain @EventListener: the message waits for the commit by itself"),

    /**
     * A message was stored for another Kafka cluster or RabbitMQ virtual host than this instance has. Delivering it here would withhold it from
     * its consumers, so it stays in the database, and later messages of its key wait.
     */
    OTHER_CLUSTER(
            REJECTED,
            "Message %s of template '%s' was stored for %s '%s', but this instance is connected to '%s'. Instances with the same"
                    + " spring.application.name and database deliver each other's messages.",
            "Connect them to the same broker, or give them different names or databases. Accept this problem while you migrate to another"
                    + " broker"),

    /**
     * A message was delivered to a RabbitMQ cluster with another name than that of the instance that stored it. Unless these are nodes of one
     * cluster, its consumers do not receive it.
     */
    OTHER_CLUSTER_NAME(
            NEVER_REJECTED,
            "Message %s of template '%s' was stored for %s '%s', but this instance delivers it to '%s'. Instances with the same"
                    + " spring.application.name and database deliver each other's messages.",
            "If these are nodes of one cluster, set its cluster_name. Otherwise, unless you are migrating the broker, connect the instances"
                    + " to the same one, or give them different names or databases"),

    /**
     * A subclass of a template or its producer factory overrides a method that sends or converts messages. Transactional messages are not sent
     * through the template, so they would skip that logic.
     */
    CUSTOMIZATION_SKIPPED(
            REJECTED,
            "Transactional messages take their settings from template '%s', but are not sent through it, so they skip %s.",
            "If they need that logic, move it to %s. Otherwise, name a template without it with withTemplate()"),

    /**
     * A Kafka producer factory has post processors, as for tracing, or a RabbitMQ template has a {@code userIdExpression}. Transactional
     * messages skip them.
     */
    SETTING_SKIPPED(
            WARN,
            "Transactional messages take their settings from template '%s', but are not sent through it, so they skip %s.",
            "If they need that logic, move it to %s. Otherwise, name a template without it with withTemplate()"),

    /**
     * An ordered message has a key, but the Kafka producer has a partitioner that ignores keys, or the RocketMQ template selects queues at
     * random. Consumers would receive the messages of that key in any order.
     */
    ORDER_NOT_KEPT(
            REJECTED,
            "The messages of %s '%s' would lose their order, because %s spreads a key over several %s.",
            "Remove that setting, name a template without it with withTemplate(), or set distlock.txn.messages.ordered=false"),

    /**
     * A RocketMQ producer has a {@code SendMessageHook} of the application. It runs when the message is delivered, on another thread and
     * possibly on another instance, so it does not see the sender's tenant, user or other thread-locals.
     */
    HOOK_WITHOUT_CONTEXT(
            WARN,
            "The producer of RocketMQTemplate '%s' has the send hooks %s. For transactional messages they run in the background, without"
                    + " the thread-locals of the sender.",
            "If they copy a tenant or another such value into the message, add it with withHeader()"),

    /**
     * The key, tag or a header of a RocketMQ message is blank, contains a separator of RocketMQ's format, or has a reserved name. The client
     * would drop or corrupt it, so the message is not stored.
     *
     * <p>Rename or encode the header, or move the value to the payload.
     */
    INVALID_PROPERTY(ALWAYS_REJECTED, "Property '%s' of the RocketMQ message %s", ""),

    /**
     * RabbitMQ returned a message with an {@code x-delay} header as unroutable, as a delayed exchange does for every message, and did not
     * show the type of the exchange. The message counts as delivered, and is lost if the exchange is not a delayed one.
     */
    DELAYED_UNROUTABLE(
            NEVER_REJECTED,
            "Exchange '%s' has returned a message with an x-delay header and routing key '%s' as unroutable, and the broker does not show"
                    + " its type. Such messages count as delivered, because a delayed exchange returns all of them.",
            "Grant the user the configure permission on the exchange, so that its type can be checked. If it is a delayed one, you can"
                    + " send with withMandatory(false) instead"),

    /**
     * An ordered message is sent under a transaction manager that is not a bean. Its place in the order is fixed when it is sent, and not at
     * the commit.
     */
    UNOBSERVED_MANAGER(
            WARN,
            "A message was sent in a transaction whose manager is not a bean, so its place in the order is fixed when it is sent, and not"
                    + " at the commit.",
            "Send it after the locks are acquired, or declare the manager as a bean"),

    /** A message is sent in a local transaction of another database than the one that stores messages. They cannot commit together. */
    OTHER_DATABASE(
            ALWAYS_REJECTED,
            "The local transaction works in %s, but messages are stored in %s, so they cannot commit together.",
            "Send it in a @DistributedTransaction method, which commits both databases with joined connections or JTA, or set"
                    + " distlock.txn.messages.data-source to this database"),

    /**
     * A message, or all messages of one transaction, exceed the [limit](limits.md) of their table. The message is not stored.
     *
     * <p>Send a reference instead of the data, or split the work into several transactions.
     */
    TOO_LARGE(ALWAYS_REJECTED, "The message for '%s' is too large: %s", "");

    @SuppressWarnings("ImmutableEnumChecker") // a record of strings and an enum
    private final Definition definition;

    MessageProblem(DefaultAction action, String text, String remedy) {
        this.definition = new Definition(Definition.id("messages", name()), action, text, remedy);
    }

    @Override
    public Definition definition() {
        return definition;
    }
}
