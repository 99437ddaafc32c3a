package io.distlock.benchmarks.aged;

import io.distlock.benchmarks.aged.MessageLoad.Delays;
import io.distlock.devservers.PostgresNode;
import io.distlock.txn.messaging.MessageTable;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * The delay of messages while PostgreSQL keeps an hour of delivered rows for an open snapshot. The median must stay below a second, or three
 * with few ordered keys, and all messages must arrive, in order if that is promised.
 *
 * @param hasFewKeys whether there are seven keys, instead of one per message
 */
record LongSnapshot(boolean isOrdered, boolean hasFewKeys) implements Callable<Result> {

    private static final int AGE_SECONDS = 3600;
    private static final int INSTANCES = 4;
    private static final Duration TARGET = Duration.ofSeconds(1);
    private static final Duration FEW_ORDERED_KEYS_TARGET = Duration.ofSeconds(3);

    /** Replaces the 43 bits of a lane that depend on the key. */
    private static final String RANDOM_LANE = "((lane >> 43) << 43) + floor(random() * 2 ^ 43)::bigint";

    private static final String COPY_MESSAGES =
            """
            INSERT INTO distlock_txn_message (lane, backdated, participant, transaction_id, branch, held, content_length, content, created_at)
            SELECT %s, 0, participant, md5(n || transaction_id), branch, FALSE, content_length, content, created_at
            FROM generate_series(1, %d) n, distlock_txn_message ORDER BY n""";

    /** Each instance renews its lease once a second. Addressing the row directly avoids a walk through its versions. */
    private static final String RENEW_LEASES =
            """
            DO $$ DECLARE latest tid := (SELECT ctid FROM distlock_txn_relay); BEGIN
              SET LOCAL enable_seqscan = off;
              FOR n IN 1..%d LOOP
                UPDATE distlock_txn_relay SET revision = revision + 1 WHERE ctid = latest RETURNING ctid INTO latest;
              END LOOP;
            END $$""";

    @Override
    public Result call() throws Exception {
        try (PostgresNode server = PostgresNode.start(Map.of("shared_buffers", "128MB"));
                Database database = new Database(server);
                Connection backup = server.dataSource().getConnection();
                Statement snapshot = backup.createStatement()) {
            database.create("branch");
            database.create("message");
            MessageLoad load = new MessageLoad(INSTANCES, isOrdered, hasFewKeys);
            Delays empty = load.measure(database, 3, 5);
            snapshot.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT count(*) FROM distlock_txn_branch");
            age(database);
            // Relays begin with several full sweeps, while they divide their slots.
            Delays aged = load.measure(database, 30, 30);
            Duration target = isOrdered && hasFewKeys ? FEW_ORDERED_KEYS_TARGET : TARGET;
            return new Result(
                    empty.text(),
                    aged.text(),
                    empty.isCorrect() && aged.isCorrect() && aged.median().compareTo(target) < 0);
        }
    }

    /** Copies real rows and deletes them. Then it vacuums and analyzes, as the server would have done during that hour. */
    private void age(Database database) throws Exception {
        database.execute("DELETE FROM " + MessageTable.NAME);
        Instance idle = new Instance(database, isOrdered, new Arrivals(0));
        for (int key = 0; key < MessageLoad.FEW_KEYS; key++) {
            idle.commit(key, key);
        }
        idle.stop();
        int copies = MessageLoad.RATE * AGE_SECONDS / MessageLoad.FEW_KEYS;
        database.execute(COPY_MESSAGES.formatted(isOrdered && hasFewKeys ? "lane" : RANDOM_LANE, copies));
        database.execute(RENEW_LEASES.formatted(INSTANCES * AGE_SECONDS));

        database.execute("DELETE FROM " + MessageTable.NAME);
        database.execute("VACUUM ANALYZE");
    }
}
