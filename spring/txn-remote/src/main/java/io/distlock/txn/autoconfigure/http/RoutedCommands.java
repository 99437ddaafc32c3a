package io.distlock.txn.autoconfigure.http;

import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.remote.RemoteCalls.Order;
import io.distlock.txn.transport.CommandSender;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Sends commands through the {@link CommandSender} that reaches a service, or else over HTTP. Thread-safe. */
record RoutedCommands(HttpTargets targets, Supplier<List<CommandSender>> senders, HttpOrders http)
        implements RemoteCalls {

    @Override
    public Answer send(String service, Order command) throws Exception {
        HttpTarget target = targets.named(service);
        Optional<CommandSender> sender = senderOf(target);
        return sender.isPresent()
                ? sender.get().send(service, command, target.orderTimeout())
                : http.send(service, command);
    }

    Optional<CommandSender> senderOf(HttpTarget target) {
        return target.isAddressedByName()
                ? senders.get().stream()
                        .filter(sender -> sender.reaches(target.name()))
                        .findFirst()
                : Optional.empty();
    }
}
