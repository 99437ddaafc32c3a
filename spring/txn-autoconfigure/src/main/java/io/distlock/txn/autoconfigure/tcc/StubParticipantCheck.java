package io.distlock.txn.autoconfigure.tcc;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TccProblem;
import io.distlock.txn.autoconfigure.ServiceList;
import io.distlock.txn.tcc.TccAnnotations;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;
import org.springframework.core.NativeDetector;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/** Reports a participant whose class was generated from an interface, as the stubs of RPC and HTTP clients are. Stateless. */
final class StubParticipantCheck {

    private StubParticipantCheck() {}

    static void check(String bean, Class<?> type, Environment environment, Problems problems) {
        if (isGenerated(type) && ServiceList.areReachable(environment)) {
            Stream.of(type.getInterfaces())
                    .filter(TccAnnotations::isParticipant)
                    .findFirst()
                    .ifPresent(api -> problems.reportAtStartup(TccProblem.STUB_PARTICIPANT, bean, api.getName()));
        }
    }

    /** A native image has no class files, and generates only JDK proxies. */
    private static boolean isGenerated(Class<?> type) {
        return Proxy.isProxyClass(type)
                || (!NativeDetector.inNativeImage() && type.getResource(ClassUtils.getClassFileName(type)) == null);
    }
}
