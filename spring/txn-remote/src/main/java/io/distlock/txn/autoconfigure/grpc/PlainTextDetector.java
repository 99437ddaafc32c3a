package io.distlock.txn.autoconfigure.grpc;

import io.distlock.txn.autoconfigure.http.PlainTextWarning;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.net.InetSocketAddress;

/** Reports responses that arrive over the network without TLS. Only the connection shows a channel's effective settings. Thread-safe. */
record PlainTextDetector(String service, PlainTextWarning warning) implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                super.start(
                        new SimpleForwardingClientCallListener<>(listener) {
                            @Override
                            public void onHeaders(Metadata response) {
                                check(getAttributes());
                                super.onHeaders(response);
                            }
                        },
                        headers);
            }
        };
    }

    private void check(Attributes connection) {
        if (connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) == null
                && connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress peer
                && !peer.isUnresolved()) {
            warning.responded(service, peer.getAddress().getHostAddress());
        }
    }
}
