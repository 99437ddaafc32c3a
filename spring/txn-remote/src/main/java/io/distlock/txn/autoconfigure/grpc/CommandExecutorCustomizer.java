package io.distlock.txn.autoconfigure.grpc;

import io.distlock.concurrent.DaemonThreads;
import io.grpc.Metadata;
import io.grpc.ServerBuilder;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.grpc.server.ServerBuilderCustomizer;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps commands off the executor that the application provides for its gRPC server, whose threads may all be waiting for the rows that
 * a command releases. gRPC also runs TLS handshakes and method lookups on the server's executor, so the server gets an unbounded one, like
 * its default, and all other calls move to the application's. Thread-safe.
 */
final class CommandExecutorCustomizer<T extends ServerBuilder<T>> implements ServerBuilderCustomizer<T>, AutoCloseable {

    /** Used by name, so that the starter does not depend on Spring Boot's gRPC server module. */
    static final String PROVIDER = "org.springframework.boot.grpc.server.autoconfigure.GrpcServerExecutorProvider";

    private final BeanFactory beans;
    private final ExecutorService threads;

    CommandExecutorCustomizer(BeanFactory beans) {
        this.beans = beans;

        this.threads = Executors.newCachedThreadPool(DaemonThreads.numbered("distlock-txn-grpc-"));
    }

    @Override
    public void customize(T builder) {
        Executor application = applicationExecutor();
        builder.executor(threads).callExecutor(new ServerCallExecutorSupplier() {
            @Override
            public <Q, R> Executor getExecutor(ServerCall<Q, R> call, Metadata headers) {
                return GrpcProtocol.isCommand(call.getMethodDescriptor()) ? threads : application;
            }
        });
    }

    @Override
    public void close() {
        threads.shutdown();
    }

    private Executor applicationExecutor() {
        Class<?> provider = ClassUtils.resolveClassName(PROVIDER, getClass().getClassLoader());
        Method getter = ClassUtils.getMethod(provider, "getExecutor");
        // gRPC takes null for its default
        return Objects.requireNonNullElse(
                (Executor) ReflectionUtils.invokeMethod(getter, beans.getBean(provider)), threads);
    }
}
