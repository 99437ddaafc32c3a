package io.distlock.consensus.redis;

import io.distlock.consensus.engine.PaxosCluster;
import io.distlock.consensus.engine.PaxosOptions;
import io.distlock.consensus.engine.PaxosRuntime;
import io.distlock.consensus.spi.AcceptorNode;
import io.distlock.consensus.spi.ReleasedRegistersContract;
import io.distlock.devservers.RedisOptions;
import io.distlock.devservers.RedisRecords;
import io.distlock.devservers.RedisServer;
import io.distlock.devservers.StoredRecords;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(ints = 1)
class ReleasedFormatIT extends ReleasedRegistersContract {

    private static final List<String> PREFIXES = List.of("first", "second");

    private static RedisServer redis;
    private static RedisClient client;
    private static List<AcceptorNode> nodes;

    @Parameter
    int format;

    @BeforeAll
    static void start() {
        redis = RedisServer.start(RedisOptions.defaults().withAppendOnly());
        client = RedisClient.create();
        nodes = nodes(GROUP);
    }

    @AfterAll
    static void stopServer() {
        nodes.forEach(AcceptorNode::close);
        client.shutdown();
        redis.close();
    }

    @Override
    protected int format() {
        return format;
    }

    @Override
    protected String file() {
        return "redis-registers";
    }

    @Override
    protected List<AcceptorNode> nodes() {
        return nodes;
    }

    @Override
    protected void empty() {
        redis.command("FLUSHALL");
    }

    /** The field {@code !reign} quotes the server's {@code INFO}, which has one more line on Valkey. */
    @Override
    protected StoredRecords read() {
        StoredRecords records = RedisRecords.of(redis);
        List<String> lines = records.lines().stream()
                .map(line -> line.replace("replicas_waiting_psync:0\\x0d\\x0a", ""))
                .toList();
        return new StoredRecords(records.writtenMillis(), lines);
    }

    /** An acceptor answers only on the server process that it was admitted on, so these take that from one that was made here. */
    @Override
    protected void load(StoredRecords records) {
        PaxosRuntime runtime = PaxosRuntime.system();
        List<AcceptorNode> others = nodes("other");
        new PaxosCluster("other", others, PaxosOptions.defaults(), runtime)
                .bootstrap()
                .toCompletableFuture()
                .join();
        others.forEach(AcceptorNode::close);
        runtime.shutdown();
        RedisRecords.load(redis, records);
        for (String prefix : PREFIXES) {
            for (String field : List.of("!run", "!reign")) {
                String present = redis.command("HGET", prefix + ":{consensus:other}", field);
                redis.command("HSET", prefix + ":{consensus:" + GROUP + "}", field, present);
            }
        }
    }

    private static List<AcceptorNode> nodes(String group) {
        return PREFIXES.stream()
                .<AcceptorNode>map(prefix -> RedisAcceptorNode.create(
                        client,
                        RedisURI.create(redis.uri()),
                        RedisAcceptorOptions.of(group).withKeyPrefix(prefix)))
                .toList();
    }
}
