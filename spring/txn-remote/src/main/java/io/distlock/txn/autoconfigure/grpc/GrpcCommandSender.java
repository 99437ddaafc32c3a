package io.distlock.txn.autoconfigure.grpc;

import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.transport.CommandSender;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Sends commands to each service that has a gRPC channel of its name. They pass the application's interceptors only if a proxy or server
 * rejects them without the credentials that those add. The channel factory closes the channels. Thread-safe.
 */
final class GrpcCommandSender implements CommandSender {

    private final Set<String> names;
    private final Function<String, CommandChannel.Views> factory;
    private final Map<String, CommandChannel.Views> channels = new ConcurrentHashMap<>();
    private final Set<String> needCredentials = ConcurrentHashMap.newKeySet();

    GrpcCommandSender(Set<String> channelNames, Function<String, CommandChannel.Views> factory) {
        this.names = Set.copyOf(channelNames);
        this.factory = factory;
    }

    /** Makes later commands use a new channel. The former one completes its commands, and disconnects after its idle timeout. */
    void replaceChannel(String service) {
        channels.remove(service);
    }

    @Override
    public boolean reaches(String service) {
        return channelOf(service).isPresent();
    }

    private Optional<String> channelOf(String service) {
        return names.contains(service)
                ? Optional.of(service)
                : names.stream().filter(service::equalsIgnoreCase).findFirst();
    }

    @Override
    public RemoteCalls.Answer send(String service, RemoteCalls.Order command, Duration timeout) throws Exception {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        try {
            return send(channelOf(service).orElse(service), command, options);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                throw new UnsupportedOperationException(e.getMessage(), e);
            }
            throw e;
        }
    }

    private RemoteCalls.Answer send(String service, RemoteCalls.Order command, CallOptions options) throws Exception {
        boolean intercepted = needCredentials.contains(service);
        try {
            return send(service, intercepted, command, options);
        } catch (StatusRuntimeException e) {
            Status.Code code = e.getStatus().getCode();
            if (code != Status.Code.UNAUTHENTICATED && code != Status.Code.PERMISSION_DENIED) {
                throw e;
            }
            return send(service, !intercepted, command, options);
        }
    }

    /** Runs in the root context: the deadline or cancellation of an incoming call must not cancel phase two. */
    private RemoteCalls.Answer send(String service, boolean intercepted, RemoteCalls.Order command, CallOptions options)
            throws Exception {
        CommandChannel.Views views = channels.computeIfAbsent(service, factory);
        Channel channel = intercepted ? views.intercepted() : views.direct();
        List<String> response;
        try {
            response = Context.ROOT.call(() -> ClientCalls.blockingUnaryCall(
                    channel,
                    GrpcProtocol.COMMAND,
                    options,
                    List.of(command.method(), command.path(), command.command())));
        } catch (RuntimeException e) {
            needCredentials.remove(service); // an interceptor that fails must not block later commands
            throw e;
        }
        if (intercepted) {
            needCredentials.add(service);
        }
        return new RemoteCalls.Answer(Integer.parseInt(response.get(0)), response.subList(1, response.size()));
    }
}
