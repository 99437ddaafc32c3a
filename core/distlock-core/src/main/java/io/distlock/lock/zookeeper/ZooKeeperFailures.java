package io.distlock.lock.zookeeper;

import io.distlock.concurrent.Stages;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.spi.LoginRejectedException;
import io.distlock.lock.zookeeper.ZooKeeperCalls.CallName;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.jspecify.annotations.Nullable;

/** Turns the errors of ZooKeeper into exceptions that say what can be done. */
final class ZooKeeperFailures {

    /** By the name of the code, because ZooKeeper's client 3.6 lacks the last two. */
    private static final Map<String, String> ADVICE = Map.of(
            "CONNECTIONLOSS", "the connection was lost; pending operations are undone or resumed after reconnecting",
            "SESSIONEXPIRED", "the session has ended, and all its locks with it; the next call uses a new one",
            "NOAUTH",
                    "the identity of the client needs all permissions on the root node of the locks and below; instances with different logins need an ACLProvider",
            "AUTHFAILED", "check the credentials of the client",
            "NONODE", "a node above the locks is missing: create the chroot that the connect string names",
            "NOCHILDRENFOREPHEMERALS", "another program made a node on the path of the locks: use another root node",
            "UNIMPLEMENTED", "the server is too old for container nodes; 3.5.3 or later is needed",
            "NOTREADONLY", "the server is partitioned from its ensemble and rejects writes",
            "QUOTAEXCEEDED", "the quota on the root node of the locks is exhausted",
            "THROTTLEDOP", "the server is overloaded");

    /** What may have taken effect all the same; after everything else that the server says, nothing has. */
    private static final Set<Code> UNKNOWN =
            EnumSet.of(Code.CONNECTIONLOSS, Code.OPERATIONTIMEOUT, Code.REQUESTTIMEOUT, Code.SYSTEMERROR);

    private ZooKeeperFailures() {}

    static LockStoreException describe(CallName name, Throwable failure) {
        Throwable cause = Stages.cause(failure);
        if (cause instanceof LockStoreException known) {
            return known;
        }
        if (cause instanceof KeeperException keeper) {
            String advice = ADVICE.get(keeper.code().name());
            String message =
                    "ZooKeeper failed at %s: %s%s".formatted(name, keeper.code(), advice == null ? "" : "; " + advice);
            // The server accepts any digest password; a wrong one shows as NOAUTH on the first protected node.
            return keeper.code() == Code.AUTHFAILED || keeper.code() == Code.NOAUTH
                    ? new LoginRejectedException(message, cause)
                    : new LockStoreException(message, cause);
        }
        return new LockStoreException("ZooKeeper failed at %s: %s".formatted(name, cause), cause);
    }

    static boolean is(@Nullable Throwable failure, Code code) {
        return failure != null && Stages.cause(failure) instanceof KeeperException keeper && keeper.code() == code;
    }

    /** Continues with the response to a request, or with the alternative if its node is missing. Other failures propagate. */
    static <T, R> CompletionStage<R> thenOrIfMissing(
            CompletionStage<T> request, Function<T, CompletionStage<R>> then, Supplier<CompletionStage<R>> ifMissing) {
        return Stages.flat(request.handle((response, failure) -> {
            if (failure == null) {
                return then.apply(response);
            }
            return is(failure, Code.NONODE) ? ifMissing.get() : CompletableFuture.<R>failedStage(failure);
        }));
    }

    static boolean isThrottled(Throwable failure) {
        return codeOf(failure).name().equals("THROTTLEDOP");
    }

    /** A server can be newer than its client: 3.6 has no code for throttling. The result of such a request counts as unknown. */
    static Code codeOf(int resultCode) {
        return Stream.of(Code.values())
                .filter(code -> code.intValue() == resultCode)
                .findAny()
                .orElse(Code.SYSTEMERROR);
    }

    static Code codeOf(Throwable failure) {
        return Stages.cause(failure) instanceof KeeperException keeper ? keeper.code() : Code.SYSTEMERROR;
    }

    static boolean mayHaveHappened(Throwable failure) {
        return !(Stages.cause(failure) instanceof KeeperException keeper) || UNKNOWN.contains(keeper.code());
    }
}
