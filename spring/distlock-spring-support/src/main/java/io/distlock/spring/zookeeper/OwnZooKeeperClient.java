package io.distlock.spring.zookeeper;

import java.util.Optional;
import org.apache.curator.framework.CuratorFramework;

/**
 * A client that was made for one store, log or node alone, and the files that it reads.
 *
 * @param client has been started
 */
public record OwnZooKeeperClient(CuratorFramework client, Optional<TlsFiles> files) implements AutoCloseable {

    /** Ends its session, and with it all that the session holds. */
    @Override
    public void close() {
        try {
            client.close();
        } finally {
            files.ifPresent(TlsFiles::close);
        }
    }
}
