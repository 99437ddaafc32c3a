package io.distlock.lock.autoconfigure.health;

import com.google.gson.Gson;
import java.time.Instant;
import java.util.Map;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.MediaType;
import org.springframework.http.converter.json.GsonHttpMessageConverter;
import org.springframework.util.ClassUtils;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/**
 * Presents times in health details. A time stays an {@link Instant}, unless Spring MVC writes JSON with a Gson that has no adapter for it.
 * It then becomes ISO text. Thread-safe.
 */
record HealthTimes(BeanFactory beans) {

    private static final boolean HAS_GSON_AND_MVC =
            isPresent("com.google.gson.Gson") && isPresent("org.springframework.web.servlet.DispatcherServlet");

    Object toDetail(Instant time) {
        return HAS_GSON_AND_MVC && Mvc.needsText(beans) ? time.toString() : time;
    }

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, HealthTimes.class.getClassLoader());
    }

    private static final class Mvc {

        static boolean needsText(BeanFactory beans) {
            try {
                var adapter = beans.getBean("requestMappingHandlerAdapter", RequestMappingHandlerAdapter.class);
                return adapter.getMessageConverters().stream()
                        .filter(converter -> converter.canWrite(Map.class, MediaType.APPLICATION_JSON))
                        .limit(1)
                        .anyMatch(first ->
                                first instanceof GsonHttpMessageConverter gson && !hasTimeAdapter(gson.getGson()));
            } catch (BeansException notServingRequests) {
                return false;
            }
        }

        /** Without one, Gson writes seconds and nanoseconds as an object, or fails to access them. */
        private static boolean hasTimeAdapter(Gson gson) {
            try {
                return gson.toJsonTree(Instant.EPOCH).isJsonPrimitive();
            } catch (RuntimeException inaccessible) {
                return false;
            }
        }
    }
}
