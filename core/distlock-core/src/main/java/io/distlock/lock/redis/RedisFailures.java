package io.distlock.lock.redis;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.redis.RedisCalls.CallName;
import io.distlock.lock.spi.LoginRejectedException;
import io.lettuce.core.RedisCommandExecutionException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Turns what Redis or its client says into an exception that names the call and what can be done. What decides is often deep inside:
 * the client wraps what goes wrong while it connects, and a server before 7.0 puts the code of a script's error into a text.
 */
final class RedisFailures {

    /** All commands that the store and its scripts use, as rights of a user. */
    static final String ACL_COMMANDS = "+evalsha +eval +get +set +del +exists +pexpire +pttl +time +zadd +zrange +zrank"
            + " +zrem +zcard +zscore +zrangebyscore +zremrangebyscore +hset +hmget +hdel +publish +subscribe +ping +scan"
            + " +role +wait +incr +incrby +select +info";

    /** The second text is that of proxies, the others are of Jedis, which does not even ask the server. */
    private static final Code CROSS_SLOT = code(
            "CROSSSLOT|keys must be in same slot|keys must in same slot|belong to same hashslot|multiple hash slots");

    /** Replaces the reply to a script for several locks while the key space cannot be probed. */
    static final String UNPROBED = "CROSSSLOT The servers of these locks are unknown";

    static final String ANNOUNCED_NODES = "Cannot connect to the addresses that the cluster announces";

    private static final Code NOT_PROBED = code(UNPROBED);
    private static final Code READ_ONLY = code("READONLY");

    private static final Code NO_PERMISSION = code("NOPERM");

    /** In lower case. After the errors of Redis come the wordings of proxies and managed services. */
    private static final Code NOT_OFFERED =
            code("noperm|unknown command|unsupported|not support|not supported|not allowed|disabled|invalid request");

    private static final String ACL_RULES = ACL_COMMANDS
            + " ~distlock:* &distlock:hints:* (in a cluster also +cluster); if distlock.key-prefix is set, use its value in both patterns";

    /** The names are those of Spring Boot; who makes the client by hand knows what they stand for. */
    private static final String LOGIN =
            "the server rejected the login: check spring.data.redis.password, and spring.data.redis.username if it has users";

    private static final String NO_PASSWORD = "the server requires no password: remove it from the configuration";

    /** In the order of looking: the last ones are wrapped around others. */
    private static final List<Advice> ADVICE = List.of(
            new Advice(
                    "DISTLOCK|WRONGTYPE",
                    "another program writes under the key prefix of the locks: use a dedicated distlock.key-prefix and delete the key"),
            new Advice(
                    "NOPERM|user executing the script|ACL failure in script",
                    "the user needs these ACL rules: " + ACL_RULES),
            new Advice("NOAUTH", LOGIN),
            new Advice("WRONGPASS|invalid password", LOGIN),
            new Advice("without any password configured", NO_PASSWORD),
            new Advice("READONLY", "the server is a replica: connect to the master, or through sentinels"),
            new Advice("LOADING", "the server is loading its data and will be ready soon"),
            new Advice(
                    "MASTERDOWN",
                    "the server is a replica without its master: connect to the master, or through sentinels"),
            new Advice("OOM", "the server has reached its maxmemory: raise the limit, or do not share it with a cache"),
            new Advice("MISCONF", "the server cannot save its data and rejects writes: see its log"),
            new Advice("NOREPLICAS", "the server has fewer replicas than its min-replicas-to-write"),
            new Advice("CLUSTERDOWN", "the cluster does not serve the slot: see CLUSTER INFO"),
            new Advice(
                    "TRYAGAIN|ASK",
                    "the slot is migrating to another server, and Redis rejects scripts for it until the migration completes"),
            new Advice(CROSS_SLOT, "the keys of one lock must share a slot: is a proxy rewriting keys?"),
            new Advice("MOVED", "the server is part of a cluster: use a cluster client"),
            new Advice("BUSY", "another script blocks the server: see SCRIPT KILL"),
            new Advice(
                    "bad lua script for redis cluster",
                    "a proxy rejects scripts that pass keys in variables: connect directly to the servers"),
            new Advice(
                    "unknown command",
                    "the server has no such command: locks need EVAL, and ROLE and WAIT to wait for replicas"),
            new Advice(
                    "max number of clients",
                    "the server has reached its connection limit: raise its maxclients, or use fewer connections"),
            new Advice(
                    "DB index|SELECT is not allowed",
                    "the server has no such database, and clusters and many services support only database 0: check spring.data.redis.database"),
            new Advice("DENIED", "the server rejects remote connections: see its protected-mode"),
            new Advice(
                    "not an SSL/TLS record",
                    "the server does not use TLS on this port: check spring.data.redis.ssl.enabled"),
            new Advice(
                    "SSLException|SSLHandshakeException|SSLKeyException|SSLPeerUnverifiedException|SSLProtocolException"
                            + "|certification path",
                    "the TLS handshake failed: check spring.data.redis.ssl.*, and the name in the server's certificate"),
            new Advice(
                    "Connection closed prematurely",
                    "the server closed the connection immediately: it may require TLS or have too many clients"),
            new Advice(
                    "Connection reset",
                    "the server reset the connection: it has stopped, or it requires TLS (spring.data.redis.ssl.enabled)"),
            new Advice("initialization timed out", "the server is unresponsive, or TLS is enabled on only one side"),
            new Advice(
                    ANNOUNCED_NODES,
                    "behind Docker or NAT, set cluster-announce-ip and cluster-announce-port on the nodes, or map the addresses with a"
                            + " MappingSocketAddressResolver in Lettuce's ClientResources"),
            new Advice("UnknownHostException|Failed to resolve", "the host name cannot be resolved: check the host"),
            new Advice(
                    "Cannot connect to a Redis Sentinel",
                    "no sentinel is reachable: check spring.data.redis.sentinel.nodes"),
            new Advice(
                    "Cannot provide redisAddress using sentinel",
                    "the sentinels name no master: check spring.data.redis.sentinel.master"),
            new Advice("Currently not connected", "the server is not reachable; reconnecting"),
            new Advice("Unable to connect|Cannot obtain", "the server is not reachable; the next call retries"));

    private static final int CAUSES_MAX = 50;

    private RedisFailures() {}

    static LockStoreException describe(CallName name, Throwable failure) {
        Throwable outermost = Stages.cause(failure);
        if (outermost instanceof LockStoreException known) {
            return known;
        }
        List<Cause> all = causesOf(outermost);
        String text = textOf(outermost);
        for (Advice advice : ADVICE) {
            Optional<Throwable> decisive = advice.codes().firstIn(all);
            if (decisive.isPresent()) {
                String detail = textOf(decisive.get());
                String message = "Redis failed at %s: %s%s; %s"
                        .formatted(name, text, text.contains(detail) ? "" : ": " + detail, advice.text());
                return advice.isAboutLogin()
                        ? new LoginRejectedException(message, outermost)
                        : new LockStoreException(message, outermost);
            }
        }
        return new LockStoreException("Redis failed at %s: %s".formatted(name, text), outermost);
    }

    /** Whether the server refused keys of several slots in one command, or the client did. */
    static boolean isCrossSlot(Throwable failure) {
        return has(failure, CROSS_SLOT);
    }

    /** Whether the client refused locks of several slots for now. */
    static boolean isUnprobed(Throwable failure) {
        return has(failure, NOT_PROBED);
    }

    /** Whether the server is a replica and refused to write. */
    static boolean isReadOnly(Throwable failure) {
        return has(failure, READ_ONLY);
    }

    /** Whether the user's ACL rejected the command or one of its keys. */
    static boolean isForbidden(Throwable failure) {
        return has(failure, NO_PERMISSION);
    }

    /** Whether the server has responded that it lacks the command, or that the user may not run it. */
    static boolean isNotOffered(Throwable failure) {
        return Stages.cause(failure) instanceof RedisCommandExecutionException error
                && NOT_OFFERED
                        .firstIn(List.of(new Cause(error, textOf(error).toLowerCase(Locale.ROOT))))
                        .isPresent();
    }

    static boolean hasCode(Throwable failure, String code) {
        return has(failure, code(code));
    }

    private static boolean has(Throwable failure, Code code) {
        return code.firstIn(causesOf(failure)).isPresent();
    }

    /** The failure, what caused it and what was suppressed, from the outside in. */
    private static List<Throwable> withCauses(Throwable failure) {
        List<Throwable> all = new ArrayList<>(List.of(failure));
        for (int i = 0; i < all.size() && all.size() < CAUSES_MAX; i++) {
            Throwable next = all.get(i);
            Stream.concat(Stream.ofNullable(next.getCause()), Stream.of(next.getSuppressed()))
                    .filter(cause -> all.stream().noneMatch(known -> known == cause))
                    .forEach(all::add);
        }
        return all;
    }

    /** Texts include the class, which may be all that marks a TLS error. Our own messages are left out, because they name locks. */
    private static List<Cause> causesOf(Throwable failure) {
        return withCauses(failure).stream()
                .filter(cause -> !(cause instanceof LockStoreException && cause.getCause() != null))
                .map(cause -> new Cause(cause, cause.toString()))
                .toList();
    }

    private static Code code(String alternatives) {
        return new Code(List.of(alternatives.split("\\|", -1)));
    }

    private static String textOf(Throwable failure) {
        return Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
    }

    private record Cause(Throwable failure, String text) {}

    /** Phrases that count only as whole words. Regular expressions would be too slow for an outage, in which every call fails. */
    private record Code(List<String> phrases) {

        Optional<Throwable> firstIn(List<Cause> causes) {
            for (Cause cause : causes) {
                for (String phrase : phrases) {
                    if (hasWords(cause.text(), phrase)) {
                        return Optional.of(cause.failure());
                    }
                }
            }
            return Optional.empty();
        }

        private static boolean hasWords(String text, String phrase) {
            for (int at = text.indexOf(phrase); at >= 0; at = text.indexOf(phrase, at + 1)) {
                if (!isInWord(text, at - 1) && !isInWord(text, at + phrase.length())) {
                    return true;
                }
            }
            return false;
        }

        private static boolean isInWord(String text, int at) {
            return at >= 0
                    && at < text.length()
                    && (Character.isLetterOrDigit(text.charAt(at)) || text.charAt(at) == '_');
        }
    }

    /** What to do about failures with one of these codes. */
    private record Advice(Code codes, String text) {

        Advice(String codes, String text) {
            this(code(codes), text);
        }

        boolean isAboutLogin() {
            return text.equals(LOGIN) || text.equals(NO_PASSWORD);
        }
    }
}
