package io.distlock.microservices;

import com.google.protobuf.StringValue;
import io.distlock.txn.autoconfigure.manager.IncomingCall;
import io.distlock.txn.remote.RemoteHeaders;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ServerCalls;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.grpc.server.GlobalServerInterceptor;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** A called service that inserts one row for each call, over HTTP or gRPC. The prefix of the id selects a fault. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@Import(RecordingService.Calls.class)
public class RecordingService {

    public static final MethodDescriptor<StringValue, StringValue> UNARY =
            method("Record", MethodDescriptor.MethodType.UNARY);
    public static final MethodDescriptor<StringValue, StringValue> STREAMING =
            method("Stream", MethodDescriptor.MethodType.SERVER_STREAMING);

    /** Releases a call whose id starts with "blocked". */
    public static final Semaphore GATE = new Semaphore(0);

    /** The completion status of each call whose id starts with "observed". */
    public static final Map<String, Integer> STATUSES = new ConcurrentHashMap<>();

    /** The ids of the calls whose request described the earlier writes of its transaction. */
    public static final Set<String> INFORMED = ConcurrentHashMap.newKeySet();

    /** The names of the request headers that the application has seen. */
    public static final Set<String> HEADERS = ConcurrentHashMap.newKeySet();

    @Bean
    Filter headerFilter() {
        return (request, response, chain) -> {
            HttpServletRequest http = (HttpServletRequest) request;
            HEADERS.addAll(Collections.list(http.getHeaderNames()));
            Stream.of(RemoteHeaders.CONTEXT, RemoteHeaders.WRITES)
                    .filter(name -> http.getHeader(name) != null
                            || http.getHeaders(name).hasMoreElements())
                    .forEach(HEADERS::add);
            chain.doFilter(request, response);
        };
    }

    @Bean
    @GlobalServerInterceptor
    ServerInterceptor headerInterceptor() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                if (call.getMethodDescriptor().getFullMethodName().equals(UNARY.getFullMethodName())) {
                    HEADERS.addAll(headers.keys());
                }
                return next.startCall(call, headers);
            }
        };
    }

    @Bean
    CacheManager cacheManager() {
        return new ConcurrentMapCacheManager();
    }

    @Bean
    BindableService grpcCalls(Calls calls) {
        return () -> ServerServiceDefinition.builder("test.Calls")
                .addMethod(UNARY, ServerCalls.asyncUnaryCall((id, response) -> {
                    calls.record(id.getValue());
                    if (!id.getValue().startsWith("later")) {
                        response.onNext(id);
                        response.onCompleted();
                    }
                }))
                .build();
    }

    private static MethodDescriptor<StringValue, StringValue> method(String name, MethodDescriptor.MethodType type) {
        MethodDescriptor.Marshaller<StringValue> text = ProtoUtils.marshaller(StringValue.getDefaultInstance());
        return MethodDescriptor.newBuilder(text, text)
                .setType(type)
                .setFullMethodName("test.Calls/" + name)
                .build();
    }

    @RestController
    public static class Calls {

        private final JdbcClient jdbc;
        private final CacheManager caches;

        Calls(JdbcClient jdbc, CacheManager caches) {
            this.jdbc = jdbc;
            this.caches = caches;
            jdbc.sql("CREATE TABLE IF NOT EXISTS calls (id VARCHAR(80))").update();
        }

        @RequestMapping("/calls/{id}")
        @Transactional
        public String record(@PathVariable String id) {
            if (id.startsWith("refused")) { // followed by a status
                throw new ResponseStatusException(HttpStatus.valueOf(Integer.parseInt(id.substring(7, 10))));
            }
            if (!id.startsWith("undone-read")) {
                jdbc.sql("INSERT INTO calls VALUES (?)").param(id).update();
            }
            if (id.startsWith("undone-")) {
                TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            }
            if (IncomingCall.current().filter(IncomingCall::knowsEarlierWrites).isPresent()) {
                INFORMED.add(id);
            }
            if (id.startsWith("failing")) {
                throw new ResponseStatusException(HttpStatus.INTERNAL_SERVER_ERROR);
            }
            if (id.startsWith("blocked")) {
                GATE.acquireUninterruptibly();
            }
            if (id.startsWith("cached")) {
                caches.getCache("calls").get(id, () -> "recorded");
            }
            if (id.startsWith("observed")) {
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCompletion(int status) {
                        STATUSES.put(id, status);
                    }
                });
            }
            return id;
        }
    }
}
