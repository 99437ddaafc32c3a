package io.distlock.consensus.autoconfigure.zookeeper;

import io.distlock.consensus.autoconfigure.AcceptorNodeFactory;
import io.distlock.consensus.autoconfigure.ConsensusConfigurationException;
import io.distlock.consensus.autoconfigure.ConsensusConnectionDetails.Node;
import io.distlock.consensus.autoconfigure.ConsensusProperties;
import io.distlock.consensus.autoconfigure.OwnedNode;
import io.distlock.consensus.spi.AcceptorNode;
import io.distlock.consensus.zookeeper.ZooKeeperAcceptorNode;
import io.distlock.consensus.zookeeper.ZooKeeperAcceptorOptions;
import io.distlock.diagnostics.Problems;
import io.distlock.spring.zookeeper.OwnZooKeeperClient;
import io.distlock.spring.zookeeper.ZooKeeperClientBuilder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * Creates acceptors on ZooKeeper, each with a client of its own. With a user and password, or a SASL login, new nodes belong to that
 * identity. Thread-safe.
 */
final class ZooKeeperAcceptorNodeFactory implements AcceptorNodeFactory {

    private static final String PREFIX = "zookeeper://";
    private static final Duration SESSION = Duration.ofSeconds(30);

    /** All registers of an acceptor come in one answer when another one is readmitted; the default of 1 MB is enough for about 20,000. */
    private static final int ANSWER_BYTES_MAX = 256 * 1024 * 1024;

    private final ConsensusProperties properties;
    private final Problems problems;
    private final @Nullable ClassLoader classLoader;

    ZooKeeperAcceptorNodeFactory(ConsensusProperties properties, @Nullable ClassLoader classLoader, Problems problems) {
        this.properties = properties;
        this.problems = problems;
        this.classLoader = classLoader;
    }

    @Override
    public boolean supports(String scheme) {
        return scheme.equals("zookeeper");
    }

    @Override
    public void validate(String name, Node node) {
        if (StringUtils.hasText(node.username()) != StringUtils.hasText(node.password())) {
            throw new ConsensusConfigurationException(
                    "Consensus node '%s' has a %s without a %s"
                            .formatted(
                                    name,
                                    StringUtils.hasText(node.username()) ? "username" : "password",
                                    StringUtils.hasText(node.username()) ? "password" : "username"),
                    "Set both distlock.consensus.nodes.%1$s.username and distlock.consensus.nodes.%1$s.password, or none."
                            .formatted(name));
        }
        ZooKeeperClientBuilder.validateTls(
                node.sslBundle() != null,
                node.sslBundle(),
                "distlock.consensus.nodes.%s.ssl.bundle".formatted(name),
                classLoader);
        if (connectString(node).contains("@") || !ZooKeeperClientBuilder.isConnectString(connectString(node))) {
            throw new ConsensusConfigurationException(
                    "The url of consensus node '%s' is not the address of a ZooKeeper ensemble".formatted(name),
                    "Set distlock.consensus.nodes.%1$s.url to zookeeper://host:port,host:port, and user and password to distlock.consensus.nodes.%1$s.username and password."
                            .formatted(name));
        }
    }

    @Override
    public AcceptorNode create(Node node) {
        ZooKeeperClientBuilder builder = new ZooKeeperClientBuilder(connectString(node))
                .timeouts(SESSION, properties.commandTimeout())
                .answerBytesMax(ANSWER_BYTES_MAX);
        if (StringUtils.hasText(node.username())) {
            builder.login("digest", node.username() + ":" + node.password()).ownNodes();
        }
        if (node.sslBundle() != null) {
            builder.tls(node.sslBundle());
        }
        OwnZooKeeperClient client = builder.start();
        return new OwnedNode(
                ZooKeeperAcceptorNode.create(
                        client.client(),
                        ZooKeeperAcceptorOptions.of(properties.group())
                                .withPath("/" + properties.keyPrefix().replace(':', '-') + "/consensus"),
                        problems),
                client::close);
    }

    private static String connectString(Node node) {
        return node.url().substring(PREFIX.length());
    }
}
