package io.distlock.microservices.joined;

/** An application's holder of request context. */
final class TenantHolder {
    static final ThreadLocal<String> CURRENT = new ThreadLocal<>();

    private TenantHolder() {}

    static void clear() {
        CURRENT.remove();
    }

    static void set(String value) {
        CURRENT.set(value);
    }
}
