package io.distlock.txn.tcc;

import java.util.Collection;
import java.util.concurrent.Callable;

/**
 * Leads threads to the databases of participants where a {@code DataSource} chooses one by its thread, for example by the tenant of the
 * caller. Confirm and cancel run on other threads, often in another process, and have to find the database in which the try has worked.
 *
 * <pre>{@code
 * class TenantRouting implements DatabaseRouting {
 *
 *     public String current() { return Tenant.current(); }
 *
 *     public Collection<String> all() { return tenants.names(); }
 *
 *     public <T> T within(String tenant, Callable<T> work) throws Exception {
 *         try (Scope scope = Tenant.enter(tenant)) {
 *             return work.call();
 *         }
 *     }
 * }
 * }</pre>
 *
 * <p>Each key needs a branch table, which it may share with others. Recovery reads it for every key in each pass. Thread-safe.
 */
public interface DatabaseRouting {

    /** Returns the key of the database in which this thread works. A try is rejected if {@link #all} does not list the key. */
    String current();

    /**
     * Returns the keys of all databases that can hold branches, including the default database if tries run there. Every instance must
     * list a key from before its first try until its last branch has completed. Called often, and must not block.
     */
    Collection<String> all();

    /** Runs the work on this thread, which is led to the database of the key meanwhile. */
    <T> T within(String key, Callable<T> work) throws Exception;
}
