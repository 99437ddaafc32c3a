package io.distlock.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerInterceptor;
import org.apache.kafka.clients.producer.ProducerRecord;

/** The manual's recipe for applications that trace with only the OpenTelemetry Java agent. */
public class TraceInterceptor implements ProducerInterceptor<Object, Object> {

    @Override
    public ProducerRecord<Object, Object> onSend(ProducerRecord<Object, Object> record) {
        W3CTraceContextPropagator.getInstance().inject(Context.current(), record.headers(), (headers, name, value) -> {
            headers.remove(name).add(name, value.getBytes(UTF_8));
        });
        return record;
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
