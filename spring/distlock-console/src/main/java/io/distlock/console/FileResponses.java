package io.distlock.console;

import java.nio.charset.StandardCharsets;
import org.springframework.beans.factory.config.SingletonBeanRegistry;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.http.MediaType;
import org.springframework.util.ClassUtils;
import org.springframework.util.MimeType;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/** Sends a file as a resource, or as bytes if the application has removed Spring MVC's converter for resources. Thread-safe. */
final class FileResponses {

    private static final boolean HAS_MVC = ClassUtils.isPresent(
            "org.springframework.web.servlet.DispatcherServlet", FileResponses.class.getClassLoader());

    private final SingletonBeanRegistry beans;

    FileResponses(SingletonBeanRegistry beans) {
        this.beans = beans;
    }

    WebEndpointResponse<Object> create(String text, MimeType type) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new WebEndpointResponse<>(
                HAS_MVC && Mvc.lacksResourceConverter(beans) ? bytes : new ByteArrayResource(bytes), type);
    }

    private static final class Mvc {

        static boolean lacksResourceConverter(SingletonBeanRegistry beans) {
            return beans.getSingleton("requestMappingHandlerAdapter") instanceof RequestMappingHandlerAdapter adapter
                    && adapter.getMessageConverters().stream()
                            .noneMatch(converter -> converter.canWrite(ByteArrayResource.class, MediaType.TEXT_HTML));
        }
    }
}
