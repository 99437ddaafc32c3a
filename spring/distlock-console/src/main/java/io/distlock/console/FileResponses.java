package io.distlock.console;

import java.nio.charset.StandardCharsets;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.http.MediaType;
import org.springframework.util.ClassUtils;
import org.springframework.util.MimeType;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerAdapter;

/** Sends a file as a resource, or as bytes if the application has removed Spring MVC's converter for resources. Thread-safe. */
record FileResponses(BeanFactory beans) {

    private static final boolean HAS_MVC = ClassUtils.isPresent(
            "org.springframework.web.servlet.DispatcherServlet", FileResponses.class.getClassLoader());

    WebEndpointResponse<Object> create(String text, MimeType type) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new WebEndpointResponse<>(
                HAS_MVC && Mvc.lacksResourceConverter(beans) ? bytes : new ByteArrayResource(bytes), type);
    }

    private static final class Mvc {

        private static final String ADAPTER = "requestMappingHandlerAdapter";

        static boolean lacksResourceConverter(BeanFactory beans) {
            return beans.containsBean(ADAPTER)
                    && beans.getBean(ADAPTER) instanceof RequestMappingHandlerAdapter adapter
                    && adapter.getMessageConverters().stream()
                            .noneMatch(converter -> converter.canWrite(ByteArrayResource.class, MediaType.TEXT_HTML));
        }
    }
}
