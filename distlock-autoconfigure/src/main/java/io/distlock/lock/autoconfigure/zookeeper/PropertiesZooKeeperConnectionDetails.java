package io.distlock.lock.autoconfigure.zookeeper;

import io.distlock.spring.SslBundleChoice;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** The servers that {@code distlock.zookeeper.*} names. */
final class PropertiesZooKeeperConnectionDetails implements ZooKeeperConnectionDetails {

    private final ZooKeeperLockProperties properties;
    private final @Nullable SslBundles bundles;

    PropertiesZooKeeperConnectionDetails(ZooKeeperLockProperties properties, @Nullable SslBundles bundles) {
        this.properties = properties;
        this.bundles = bundles;
    }

    @Override
    public String getConnectString() {
        return String.join(",", properties.connectString()).strip();
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
        return SslBundleChoice.find(
                "distlock.zookeeper.ssl.bundle",
                properties.ssl().enabled(),
                properties.ssl().bundle(),
                bundles);
    }
}
