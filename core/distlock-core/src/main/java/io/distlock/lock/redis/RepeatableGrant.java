package io.distlock.lock.redis;

import io.distlock.lock.LockKey;
import io.distlock.lock.redis.LuaScript.ScriptCall;
import io.distlock.lock.spi.Owner;
import java.util.Optional;
import java.util.function.Function;

/**
 * How a retry continues a grant or a mark that no replica has confirmed yet. Immutable.
 *
 * @param terms equal for two attempts that ask for the same, and that have the same type of reply
 * @param renewal makes a script from the first reply that restarts the lease and issues no token; its reply is empty if the grant is lost
 */
record RepeatableGrant<R>(Claim claim, Object terms, Function<R, ScriptCall<Optional<R>>> renewal) {

    /** The key and owner of a grant. */
    record Claim(LockKey key, Owner owner) {}
}
