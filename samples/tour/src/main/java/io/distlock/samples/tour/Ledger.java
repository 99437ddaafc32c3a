package io.distlock.samples.tour;

import static java.util.Objects.requireNonNull;

import io.distlock.txn.BranchId;
import io.distlock.txn.HeuristicOutcome;
import io.distlock.txn.TransactionId;
import io.distlock.txn.spi.BranchStatus;
import io.distlock.txn.spi.HeuristicException;
import io.distlock.txn.spi.InDoubtBranch;
import io.distlock.txn.spi.TransactionParticipant;
import io.distlock.txn.spi.Vote;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.ZSetOperations.TypedTuple;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.util.Assert;

/**
 * Balances in Redis, from which distributed transactions withdraw. Prepare holds the amount or vetoes, commit takes it, and rollback frees it.
 *
 * <p>Calls can be repeated, late or concurrent, and can reach any instance. All state is therefore in Redis, and each step is one atomic
 * script that first checks the branch's status. The Redis client sends a command again after a broken connection, so each withdrawal
 * and deposit has an ID. Thread-safe.
 */
public class Ledger implements TransactionParticipant {

    private static final RedisScript<Long> DEPOSIT = RedisScript.of(
            """
            local isFirst = redis.call('SET', KEYS[1], 1, 'NX', 'EX', 86400)
            return redis.call('HINCRBY', KEYS[2], ARGV[1], isFirst and ARGV[2] or 0)
            """,
            Long.class);

    /** Without these settings, Redis can forget a prepared branch. */
    private static final Map<String, String> DURABILITY = Map.of(
            "appendonly",
            "yes",
            "appendfsync",
            "always",
            "no-appendfsync-on-rewrite",
            "no",
            "maxmemory-policy",
            "noeviction");

    /** How long a branch that is not prepared is remembered, so that late calls have no effect. A prepared branch never expires. */
    private static final Duration RETENTION = Duration.ofDays(30);

    private static final RedisScript<String> WITHDRAW = script(
            """
            if redis.call('EXISTS', branch) == 0 then
              redis.call('HSET', branch, 'entry', ARGV[3], 'amount', ARGV[4], 'call', ARGV[5])
              redis.call('EXPIRE', branch, retention)
            elseif entry and redis.call('HGET', branch, 'call') ~= ARGV[5] then
              return redis.error_reply('ERR Enlist a new branch for each withdrawal')
            end
            """);

    private static final RedisScript<String> PREPARE = script(
            """
            if status then return status end
            local free = entry and (redis.call('HGET', balances, entry) or 0) - (redis.call('HGET', held, entry) or 0)
            if entry and free >= tonumber(amount) then
              redis.call('HINCRBY', held, entry, amount)
              redis.call('ZADD', prepared, ARGV[3], id)
              redis.call('HSET', branch, 'status', 'PREPARED')
              redis.call('PERSIST', branch)
            else
              redis.call('HSET', branch, 'status', 'ROLLED_BACK')
              redis.call('EXPIRE', branch, retention)
            end
            """);

    /** A rollback also marks an unknown branch, whose work or prepare may still arrive. */
    private static final RedisScript<String> COMPLETE = script(
            """
            local outcome = ARGV[3]
            if status == 'PREPARED' then
              if outcome == 'COMMITTED' then redis.call('HINCRBY', balances, entry, '-' .. amount) end
              redis.call('HINCRBY', held, entry, '-' .. amount)
              redis.call('ZREM', prepared, id)
            elseif status or outcome == 'COMMITTED' then
              return status or 'UNKNOWN'
            end
            redis.call('HSET', branch, 'status', outcome)
            redis.call('EXPIRE', branch, retention)
            """);

    private final String name;
    private final StringRedisTemplate redis;

    public Ledger(String name, StringRedisTemplate redis) {
        this.name = name;
        this.redis = redis;
        requireDurability();
    }

    /** Returns the committed balance, which includes amounts that prepared branches hold. */
    public long balance(String entry) {
        String balance = redis.<String, String>opsForHash().get(key("balances"), entry);
        return balance == null ? 0 : Long.parseLong(balance);
    }

    /** Adds to a balance at once, outside any transaction, and returns the result. */
    public long deposit(String entry, long amount) {
        List<String> keys = List.of(key("deposit:" + UUID.randomUUID()), key("balances"));
        return redis.execute(DEPOSIT, keys, entry, Long.toString(requirePositive(amount)));
    }

    /** Records the one withdrawal of a branch. The balance is checked when the branch prepares. */
    public void withdraw(BranchId branch, String entry, long amount) {
        run(WITHDRAW, branch, entry, requirePositive(amount), UUID.randomUUID());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Vote prepare(BranchId branch) {
        return run(PREPARE, branch, System.currentTimeMillis()) == BranchStatus.ROLLED_BACK
                ? Vote.ROLLBACK
                : Vote.PREPARED;
    }

    @Override
    public void commit(BranchId branch) {
        complete(branch, BranchStatus.COMMITTED);
    }

    @Override
    public void rollback(BranchId branch) {
        complete(branch, BranchStatus.ROLLED_BACK);
    }

    @Override
    public BranchStatus status(BranchId branch) {
        String status = redis.<String, String>opsForHash().get(key(id(branch)), "status");
        return status == null ? BranchStatus.UNKNOWN : BranchStatus.valueOf(status);
    }

    /** Lists the oldest prepared branches. Recovery finishes those that a crashed instance has left. */
    @Override
    public List<InDoubtBranch> inDoubt(int limit) {
        long now = System.currentTimeMillis();
        return redis.opsForZSet().rangeByScoreWithScores(key("prepared"), 0, Double.MAX_VALUE, 0, limit).stream()
                .map(prepared -> inDoubtBranch(prepared, now))
                .toList();
    }

    private void requireDurability() {
        DURABILITY.forEach((setting, required) -> {
            Properties config = redis.execute(
                    (RedisConnection server) -> server.serverCommands().getConfig(setting));
            Assert.state(
                    required.equals(requireNonNull(config).getProperty(setting)),
                    "Run Redis with '%s %s', or a crash can split transactions".formatted(setting, required));
        });
    }

    private void complete(BranchId branch, BranchStatus decided) {
        BranchStatus actual = run(COMPLETE, branch, decided);
        if (actual != decided) {
            throw new HeuristicException(
                    HeuristicOutcome.HAZARD, "Branch %s is %s instead of %s".formatted(branch, actual, decided));
        }
    }

    private BranchStatus run(RedisScript<String> script, BranchId branch, Object... arguments) {
        List<String> keys = List.of(key(id(branch)), key("balances"), key("held"), key("prepared"));
        Object[] values = Stream.concat(Stream.of(id(branch), RETENTION.toSeconds()), Stream.of(arguments))
                .map(Object::toString)
                .toArray();
        return BranchStatus.valueOf(redis.execute(script, keys, values));
    }

    /** The braces keep all keys of a ledger in one slot of a Redis Cluster. */
    private String key(String suffix) {
        return "tour:{" + name + "}:" + suffix;
    }

    private InDoubtBranch inDoubtBranch(TypedTuple<String> prepared, long now) {
        String[] id = requireNonNull(prepared.getValue()).split("/", 2);
        long since = requireNonNull(prepared.getScore()).longValue();
        return new InDoubtBranch(
                new BranchId(TransactionId.parse(id[0]), id[1], name), Duration.ofMillis(Math.max(0, now - since)));
    }

    private static String id(BranchId branch) {
        return branch.transaction() + "/" + branch.branch();
    }

    private static long requirePositive(long amount) {
        Assert.isTrue(amount > 0, "The amount must be positive");
        return amount;
    }

    /** Gives a step its variables, and makes it return the branch's status. */
    private static RedisScript<String> script(String step) {
        return RedisScript.of(
                """
                local branch, balances, held, prepared = unpack(KEYS)
                local id, retention = unpack(ARGV)
                local status, entry, amount = unpack(redis.call('HMGET', branch, 'status', 'entry', 'amount'))
                %s
                return redis.call('HGET', branch, 'status') or 'UNKNOWN'
                """
                        .formatted(step),
                String.class);
    }
}
