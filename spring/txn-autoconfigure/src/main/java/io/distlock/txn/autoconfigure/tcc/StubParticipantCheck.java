package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.spring.proxy.MockitoMocks;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.tcc.TccAnnotations;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.NativeDetector;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Rejects a participant that is the generated client of an HTTP or Dubbo service. Mappers and mocks pass. Stateless. */
final class StubParticipantCheck {

    private static final List<String> REQUEST_ANNOTATIONS = List.of(
            "org.springframework.web.service.annotation.HttpExchange",
            "org.springframework.web.bind.annotation.RequestMapping",
            "feign.RequestLine");

    private StubParticipantCheck() {}

    static void check(String bean, Object instance, Class<?> type, Environment environment, Problems problems) {
        if (isGenerated(type)
                && isClient(type)
                && !MockitoMocks.isMock(
                        Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(instance), instance))
                && ServiceList.areReachable(environment)) {
            Stream.of(type.getInterfaces())
                    .filter(TccAnnotations::isParticipant)
                    .findFirst()
                    .ifPresent(api -> problems.reportAtStartup(TccProblem.STUB_PARTICIPANT, bean, api.getName()));
        }
    }

    /** Dubbo adds interfaces of its own to each reference. */
    private static boolean isClient(Class<?> type) {
        return Stream.of(type.getInterfaces())
                .anyMatch(api -> api.getName().startsWith("org.apache.dubbo.")
                        || Stream.of(api.getMethods())
                                .map(MergedAnnotations::from)
                                .anyMatch(method -> REQUEST_ANNOTATIONS.stream().anyMatch(method::isPresent)));
    }

    /** A native image has no class files, and generates only JDK proxies. */
    private static boolean isGenerated(Class<?> type) {
        return Proxy.isProxyClass(type)
                || (!NativeDetector.inNativeImage() && type.getResource(ClassUtils.getClassFileName(type)) == null);
    }
}
