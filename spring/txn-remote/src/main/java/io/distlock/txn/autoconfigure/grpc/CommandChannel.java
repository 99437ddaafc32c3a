package io.distlock.txn.autoconfigure.grpc;

import io.grpc.BinaryLog;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ServerMethodDefinition;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.grpc.client.ChannelBuilderOptions;
import org.springframework.grpc.client.GrpcChannelFactory;

/**
 * Creates a channel that has the application's address, TLS and transport settings but none of its interceptors, which may need a current
 * user or reject calls.
 *
 * <p>Neither the factory nor a channel builder can leave interceptors out. However, gRPC shows a {@link BinaryLog} the channel below all
 * of them when it builds one. Confined to the thread that creates the channel.
 */
final class CommandChannel extends BinaryLog {

    private @Nullable Channel withoutInterceptors;

    private CommandChannel() {}

    /** The factory closes the channel. One that ignores the options gets its channel used as it is. */
    static Views create(GrpcChannelFactory factory, String name) {
        CommandChannel capture = new CommandChannel();
        Channel channel = factory.createChannel(
                name,
                ChannelBuilderOptions.defaults().withCustomizer((target, builder) -> builder.setBinaryLog(capture)));
        return new Views(Objects.requireNonNullElse(capture.withoutInterceptors, channel), channel);
    }

    @Override
    public Channel wrapChannel(Channel channel) {
        withoutInterceptors = channel;
        return channel;
    }

    @Override
    public <Q, R> ServerMethodDefinition<?, ?> wrapMethodDefinition(ServerMethodDefinition<Q, R> method) {
        return method;
    }

    @Override
    public void close() {}

    /** The same connections, without and with the application's interceptors. */
    record Views(Channel direct, Channel intercepted) {

        Views with(ClientInterceptor interceptor) {
            return new Views(
                    ClientInterceptors.intercept(direct, interceptor),
                    ClientInterceptors.intercept(intercepted, interceptor));
        }
    }
}
