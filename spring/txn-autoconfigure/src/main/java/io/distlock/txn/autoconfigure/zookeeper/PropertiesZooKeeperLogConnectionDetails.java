package io.distlock.txn.autoconfigure.zookeeper;

import io.distlock.spring.SslBundleChoice;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** The servers that {@code distlock.txn.log.zookeeper.*} names. */
final class PropertiesZooKeeperLogConnectionDetails implements ZooKeeperLogConnectionDetails {

    private final ZooKeeperLogProperties properties;
    private final @Nullable SslBundles bundles;

    PropertiesZooKeeperLogConnectionDetails(ZooKeeperLogProperties properties, @Nullable SslBundles bundles) {
        this.properties = properties;
        this.bundles = bundles;
    }

    @Override
    public String getConnectString() {
        return properties.servers();
    }

    @Override
    public @Nullable SslBundle getSslBundle() {
        return SslBundleChoice.find(
                "distlock.txn.log.zookeeper.ssl.bundle",
                properties.ssl().enabled(),
                properties.ssl().bundle(),
                bundles);
    }
}
