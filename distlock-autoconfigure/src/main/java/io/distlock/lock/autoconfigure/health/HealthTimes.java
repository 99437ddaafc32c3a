package io.distlock.lock.autoconfigure.health;

import java.time.Instant;
import java.util.Map;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.http.MediaType;
import org.springframework.http.codec.EncoderHttpMessageWriter;
import org.springframework.http.codec.ServerCodecConfigurer;
import org.springframework.http.converter.json.GsonHttpMessageConverter;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/**
 * Presents times in health details. Gson cannot write an {@link Instant} in ISO format, so a time becomes text if Gson writes the
 * application's responses. Creates no beans. Thread-safe.
 */
final class HealthTimes {

    private static final boolean HAS_GSON = isPresent("com.google.gson.Gson");
    private static final boolean HAS_MVC = isPresent("org.springframework.web.servlet.DispatcherServlet");
    private static final boolean HAS_WEBFLUX = isPresent("org.springframework.web.reactive.DispatcherHandler");

    private final SingletonBeanRegistry beans;

    HealthTimes(SingletonBeanRegistry beans) {
        this.beans = beans;
    }

    Object toDetail(Instant time) {
        boolean usesGson = HAS_GSON && ((HAS_MVC && Mvc.usesGson(beans)) || (HAS_WEBFLUX && WebFlux.usesGson(beans)));
        return usesGson ? time.toString() : time;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, HealthTimes.class.getClassLoader());
    }

    private static final class Mvc {

        static boolean usesGson(SingletonBeanRegistry beans) {
            return beans.getSingleton("requestMappingHandlerAdapter") instanceof RequestMappingHandlerAdapter adapter
                    && adapter.getMessageConverters().stream()
                            .filter(converter -> converter.canWrite(Object.class, MediaType.APPLICATION_JSON))
                            .limit(1)
                            .anyMatch(GsonHttpMessageConverter.class::isInstance);
        }
    }

    private static final class WebFlux {

        /** Compares the encoder's name, because Spring Framework 6 has no such class. */
        static boolean usesGson(SingletonBeanRegistry beans) {
            ResolvableType details = ResolvableType.forClass(Map.class);
            return beans.getSingleton("serverCodecConfigurer") instanceof ServerCodecConfigurer codecs
                    && codecs.getWriters().stream()
                            .filter(writer -> writer.canWrite(details, MediaType.APPLICATION_JSON))
                            .limit(1)
                            .anyMatch(writer -> writer instanceof EncoderHttpMessageWriter<?> encoding
                                    && encoding.getEncoder()
                                            .getClass()
                                            .getName()
                                            .endsWith("GsonEncoder"));
        }
    }
}
