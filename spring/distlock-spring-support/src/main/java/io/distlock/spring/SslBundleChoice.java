package io.distlock.spring;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Finds the certificates that settings name with {@code ssl.enabled} and {@code ssl.bundle}. */
public final class SslBundleChoice {

    private SslBundleChoice() {}

    /**
     * The bundle to connect with; what the JVM trusts where TLS is enabled without a name; null for plain connections. A named bundle
     * is a {@link ReloadingSslBundle}.
     *
     * @param property that names the bundle
     * @throws ConfigurationException if the application has no bundles
     */
    public static @Nullable SslBundle find(
            String property, @Nullable Boolean enabled, @Nullable String name, @Nullable SslBundles bundles) {
        if (Boolean.FALSE.equals(enabled)) {
            return null;
        }
        if (name == null || name.isBlank()) {
            return enabled == null ? null : SslBundle.systemDefault();
        }
        if (bundles == null) {
            throw new ConfigurationException(
                    "%s is '%s', and the application has no SSL bundles".formatted(property, name),
                    "Define spring.ssl.bundle.*, or remove the property.");
        }
        return new ReloadingSslBundle(bundles, name);
    }
}
