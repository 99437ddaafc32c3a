package io.distlock.spring;

import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleKey;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslManagerBundle;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.boot.ssl.SslStoreBundle;

/** A view of the current version of a named SSL bundle, which Spring Boot replaces when its files change. Thread-safe. */
public final class ReloadingSslBundle implements SslBundle {

    private final SslBundles bundles;
    private final String name;
    private final SslBundle initial;

    ReloadingSslBundle(SslBundles bundles, String name) {
        this.bundles = bundles;
        this.name = name;
        this.initial = bundles.getBundle(name);
    }

    /** Empty if there is no such bundle. */
    public static Optional<ReloadingSslBundle> find(@Nullable SslBundles bundles, @Nullable String name) {
        return bundles != null && name != null && bundles.getBundleNames().contains(name)
                ? Optional.of(new ReloadingSslBundle(bundles, name))
                : Optional.empty();
    }

    /** The version at the time that this view was created. */
    public SslBundle initial() {
        return initial;
    }

    public SslBundle current() {
        return bundles.getBundle(name);
    }

    /** Calls the handler with each later version, for the lifetime of the application context. */
    public void onUpdate(Consumer<SslBundle> handler) {
        bundles.addBundleUpdateHandler(name, handler);
    }

    @Override
    public SslStoreBundle getStores() {
        return current().getStores();
    }

    @Override
    public SslBundleKey getKey() {
        return current().getKey();
    }

    @Override
    public SslOptions getOptions() {
        return current().getOptions();
    }

    @Override
    public String getProtocol() {
        return current().getProtocol();
    }

    @Override
    public SslManagerBundle getManagers() {
        return current().getManagers();
    }
}
