package io.distlock.documentation.snippet;

import io.distlock.txn.tcc.DatabaseRouting;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import org.springframework.stereotype.Component;

@Component
class TenantRouting implements DatabaseRouting {

    static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "public");

    @Override
    public String current() {
        return TENANT.get();
    }

    @Override
    public Collection<String> all() {
        return List.of("public", "north", "south");
    }

    @Override
    public <T> T within(String key, Callable<T> work) throws Exception {
        String previous = TENANT.get();
        TENANT.set(key);
        try {
            return work.call();
        } finally {
            TENANT.set(previous);
        }
    }
}
