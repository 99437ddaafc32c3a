package io.distlock.txn.autoconfigure;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the threads of startup listings that wait for a lock of Spring's bean factory, for which Spring has no API. Stateless. */
final class BeanWaiters {

    /** A listing's own thread, and those of the pools that it uses. */
    private static final Pattern LOGIN_THREADS = Pattern.compile("distlock-(txn-startup|txn-sessions|default-route)");

    private BeanWaiters() {}

    static Set<Thread> find() {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread ->
                        LOGIN_THREADS.matcher(thread.getKey().getName()).find() && isWaiting(thread.getValue()))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    private static boolean isWaiting(StackTraceElement[] stack) {
        return stack.length > 0
                && stack[0].getMethodName().equals("park")
                && Stream.of(stack)
                        .map(StackTraceElement::getClassName)
                        .dropWhile(type -> type.startsWith("java.") || type.startsWith("jdk."))
                        .limit(1)
                        .anyMatch(type -> type.startsWith("org.springframework.beans.factory.support."));
    }
}
