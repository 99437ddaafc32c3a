package io.distlock.txn.autoconfigure.grpc;

import io.distlock.txn.remote.RemoteCalls;
import io.distlock.txn.transport.ServiceBranches;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.stream.Stream;

/**
 * Receives commands over gRPC, so that a service needs no HTTP port. As an interceptor, it handles them before any later interceptor: they
 * are signed, so they skip the application's authentication, as on HTTP. Thread-safe.
 */
record CommandService(ServiceBranches branches) implements ServerInterceptor {

    ServerServiceDefinition definition() {
        return ServerServiceDefinition.builder(GrpcProtocol.SERVICE)
                .addMethod(GrpcProtocol.COMMAND, handler())
                .build();
    }

    @Override
    @SuppressWarnings("unchecked")
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return GrpcProtocol.isCommand(call.getMethodDescriptor())
                ? ((ServerCallHandler<Q, R>) handler()).startCall(call, headers)
                : next.startCall(call, headers);
    }

    private ServerCallHandler<List<String>, List<String>> handler() {
        return ServerCalls.asyncUnaryCall(this::execute);
    }

    private void execute(List<String> request, StreamObserver<List<String>> response) {
        if (request.size() != 3) {
            response.onError(Status.INVALID_ARGUMENT
                    .withDescription("Expected method, path and signature")
                    .asException());
            return;
        }
        RemoteCalls.Answer answer;
        try {
            answer = branches.execute(new RemoteCalls.Order(request.get(0), request.get(1), request.get(2)));
        } catch (IllegalStateException stopped) {
            response.onError(Status.UNAVAILABLE
                    .withDescription("This service is stopping")
                    .asException());
            return;
        }
        response.onNext(Stream.concat(Stream.of(Integer.toString(answer.status())), answer.outcomes().stream())
                .toList());
        response.onCompleted();
    }
}
