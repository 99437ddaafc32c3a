package io.distlock.txn.autoconfigure.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A server call that can postpone its closing. Thread-safe: guarded by itself, because a handler may respond on another thread. */
final class HeldCall<Q, R> extends SimpleForwardingServerCall<Q, R> {

    private final Metadata trailers = new Metadata();
    private @Nullable Thread holder;
    private @Nullable Status status;
    private boolean closed;

    HeldCall(ServerCall<Q, R> delegate) {
        super(delegate);
    }

    /** Postpones closing from now on; false if an interceptor has already closed the call. */
    synchronized boolean hold() {
        holder = Thread.currentThread();
        return !closed;
    }

    /**
     * Whether the handler responded with OK.
     *
     * @throws StatusRuntimeException if it has not responded on the thread of the transaction
     */
    synchronized boolean succeeded() {
        if (status == null) {
            throw Status.FAILED_PRECONDITION
                    .withDescription(
                            "%s responds asynchronously, so its work cannot join a distributed transaction. Complete the response on the handler's thread"
                                    .formatted(getMethodDescriptor().getFullMethodName()))
                    .asRuntimeException();
        }
        return status.isOk();
    }

    /** Closes with the handler's status. */
    synchronized void release(Metadata vote) {
        release(Objects.requireNonNull(status), vote);
    }

    synchronized void release(Status result, Metadata additional) {
        closed = true;
        trailers.merge(additional);
        super.close(result, trailers);
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R message) {
        if (!closed) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status result, Metadata own) {
        if (holder == null) {
            release(result, own);
        } else if (!closed && Thread.currentThread().equals(holder)) {
            status = result; // an error after onCompleted, such as a failed flush, replaces OK
            trailers.merge(own);
        }
    }
}
