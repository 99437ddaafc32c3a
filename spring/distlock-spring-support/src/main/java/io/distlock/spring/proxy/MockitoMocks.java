package io.distlock.spring.proxy;

import java.lang.reflect.Method;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Recognizes Mockito's mocks, which have the class that they mock. Uses reflection, because only tests have Mockito. Stateless. */
public final class MockitoMocks {

    private static final String MOCKITO = "org.mockito.Mockito";

    private MockitoMocks() {}

    public static boolean isMock(Object instance) {
        ClassLoader loader = instance.getClass().getClassLoader();
        if (!ClassUtils.isPresent(MOCKITO, loader)) {
            return false;
        }
        Method inspect =
                ClassUtils.getMethod(ClassUtils.resolveClassName(MOCKITO, loader), "mockingDetails", Object.class);
        Method isMock = ClassUtils.getMethod(inspect.getReturnType(), "isMock");
        return Boolean.TRUE.equals(
                ReflectionUtils.invokeMethod(isMock, ReflectionUtils.invokeMethod(inspect, null, instance)));
    }
}
