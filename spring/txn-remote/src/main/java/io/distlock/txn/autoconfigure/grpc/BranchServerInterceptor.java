package io.distlock.txn.autoconfigure.grpc;

import io.distlock.txn.transport.ServiceBranches;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs unary handlers in the caller's transaction, and holds their status back until the branch has voted. Thread-safe. */
record BranchServerInterceptor(ServiceBranches branches, CommandService commands) implements ServerInterceptor {

    private static final Logger log = LoggerFactory.getLogger(BranchServerInterceptor.class);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (GrpcProtocol.isCommand(method)) {
            return commands.interceptCall(call, headers, next); // on a server that was built without the customizers
        }
        List<String> contexts = GrpcProtocol.values(headers, GrpcProtocol.CONTEXT);
        if (contexts.isEmpty()) {
            return next.startCall(call, headers);
        }
        if (method.getType() != MethodDescriptor.MethodType.UNARY) {
            call.close(GrpcProtocol.streamingRejected(method), new Metadata());
            return new ServerCall.Listener<>() {};
        }
        List<String> writes = GrpcProtocol.values(headers, GrpcProtocol.WRITES);
        headers.discardAll(GrpcProtocol.CONTEXT); // the application could copy them to a third party
        headers.discardAll(GrpcProtocol.WRITES);
        HeldCall<Q, R> held = new HeldCall<>(call);
        return new SimpleForwardingServerCallListener<>(next.startCall(held, headers)) {
            /** This is where gRPC invokes a unary handler. */
            @Override
            public void onHalfClose() {
                if (held.hold()) {
                    handle(held, contexts, writes, super::onHalfClose);
                }
            }
        };
    }

    private void handle(HeldCall<?, ?> call, List<String> contexts, List<String> writes, Runnable handler) {
        String method = call.getMethodDescriptor().getFullMethodName();
        ServiceBranches.Handled handled = branches.handle(method, contexts, writes, () -> {
            handler.run();
            return call.succeeded();
        });
        Metadata vote = new Metadata();
        handled.vote().ifPresent(value -> vote.put(GrpcProtocol.VOTE, value));
        handled.writes().ifPresent(value -> vote.put(GrpcProtocol.WRITES, value));
        handled.failure()
                .ifPresentOrElse(
                        failure -> fail(call, failure, handled.vote().isPresent(), vote), () -> call.release(vote));
    }

    private static void fail(HeldCall<?, ?> call, Throwable failure, boolean hasRun, Metadata vote) {
        if (hasRun) {
            log.error("Handler of {} failed", call.getMethodDescriptor().getFullMethodName(), failure);
        }
        call.release(
                hasRun
                        ? Status.fromThrowable(failure)
                        : Status.FAILED_PRECONDITION.withDescription(failure.getMessage()),
                vote);
    }
}
