package io.distlock.lock.autoconfigure.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisURI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.Credentials;
import org.redisson.config.SslVerificationMode;

/** Without Redisson's own factory: what counts is the field with its client. */
@Tag("slow")
class RedissonServersTests {

    private final Config config = new Config();

    @Test
    void natMapperIsRejected() {
        config.useClusterServers().addNodeAddress("redis://n1:7000").setNatMapper(address -> address);

        assertThatThrownBy(this::uris).hasMessageContaining("natMapper");
    }

    @Test
    void tlsProtocolsAndCiphersAreInherited() {
        config.setSslProtocols(new String[] {"TLSv1.3"}).setSslCiphers(new String[] {"TLS_AES_256_GCM_SHA384"});
        config.useSingleServer().setAddress("rediss://redis-1:6380");

        var ssl = RedissonServers.of(new Factory(config))
                .orElseThrow()
                .client()
                .getClientOptions()
                .orElseThrow()
                .getSslOptions();

        assertThat(ssl.getProtocols()).containsExactly("TLSv1.3");
        assertThat(ssl.getCipherSuites()).containsExactly("TLS_AES_256_GCM_SHA384");
    }

    @Test
    void singleServerWithLoginAndTls() {
        config.setUsername("locks").setPassword("secret");
        config.useSingleServer()
                .setAddress("rediss://redis-1:6380")
                .setDatabase(3)
                .setClientName("orders");

        RedisURI uri = uris().get(0);

        assertThat(uri.getHost()).isEqualTo("redis-1");
        assertThat(uri.getPort()).isEqualTo(6380);
        assertThat(uri.getDatabase()).isEqualTo(3);
        assertThat(uri.getClientName()).isEqualTo("orders");
        assertThat(uri.isSsl()).isTrue();
        assertThat(credentials(uri).getUsername()).isEqualTo("locks");
        assertThat(credentials(uri).getPassword()).containsExactly("secret".toCharArray());
    }

    @Test
    void loginInTheAddressWins() {
        config.setPassword("other");
        config.useSingleServer().setAddress("redis://locks:secret@redis-1:6379");

        assertThat(credentials(uris().get(0)).getUsername()).isEqualTo("locks");
        assertThat(credentials(uris().get(0)).getPassword()).containsExactly("secret".toCharArray());
    }

    @Test
    void sentinels() {
        config.setPassword("data");
        config.useSentinelServers()
                .setMasterName("main")
                .addSentinelAddress("redis://s1:26379", "redis://s2:26379")
                .setSentinelPassword("watch")
                .setDatabase(2);

        RedisURI uri = uris().get(0);

        assertThat(uri.getSentinelMasterId()).isEqualTo("main");
        assertThat(uri.getDatabase()).isEqualTo(2);
        assertThat(credentials(uri).getPassword()).containsExactly("data".toCharArray());
        assertThat(uri.getSentinels())
                .extracting(sentinel -> sentinel.getHost() + ":" + sentinel.getPort())
                .containsExactlyInAnyOrder("s1:26379", "s2:26379");
        assertThat(credentials(uri.getSentinels().get(0)).getPassword()).containsExactly("watch".toCharArray());
    }

    @Test
    void cluster() {
        config.setPassword("secret");
        config.useClusterServers().addNodeAddress("redis://n1:7000", "redis://n2:7001");

        assertThat(uris())
                .extracting(uri -> uri.getHost() + ":" + uri.getPort())
                .containsExactlyInAnyOrder("n1:7000", "n2:7001");
    }

    @Test
    void masterWithReplicasIsNotTold() {
        config.useMasterSlaveServers().setMasterAddress("redis://m:6379");

        assertThat(RedissonServers.of(new Factory(config))).isEmpty();
    }

    @Test
    void credentialsThatChangeAreNotTold() {
        config.setCredentialsResolver(address -> CompletableFuture.completedFuture(new Credentials("me", "today")));
        config.useSingleServer().setAddress("redis://redis-1:6379");

        assertThat(RedissonServers.of(new Factory(config))).isEmpty();
    }

    /** Locks do not switch off a check on their own. */
    @Test
    void weakerCheckOfCertificatesIsNotTold() {
        config.setSslVerificationMode(SslVerificationMode.NONE);
        config.useSingleServer().setAddress("rediss://redis-1:6379");

        assertThat(RedissonServers.of(new Factory(config))).isEmpty();
    }

    @Test
    void otherFactoriesAreNotRead() {
        assertThat(RedissonServers.of("a factory")).isEmpty();
    }

    private List<RedisURI> uris() {
        return RedisUris.of(RedissonServers.of(new Factory(config)).orElseThrow());
    }

    private static RedisCredentials credentials(RedisURI uri) {
        return uri.getCredentialsProvider().resolveCredentials().block();
    }

    private static final class Factory {

        @SuppressWarnings("unused") // is read by its name
        private final RedissonClient redisson = mock(RedissonClient.class);

        Factory(Config config) {
            when(redisson.getConfig()).thenReturn(config);
        }
    }
}
