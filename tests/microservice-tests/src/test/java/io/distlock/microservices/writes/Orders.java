package io.distlock.microservices.writes;

import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import java.io.IOException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** Each method writes an order, and then makes the given calls. The property {@code callee} names the service that must write. */
@Transactional
class Orders {

    @Autowired
    private JdbcTemplate jdbc;

    @Autowired
    private Calls calls;

    @DistributedTransaction(writesTo = "${callee}")
    public void place(String id, Runnable work) {
        jdbc.update(Handlers.INSERT, id);
        work.run();
    }

    @DistributedTransaction
    public void placeUnchecked(String id, Runnable work) {
        jdbc.update(Handlers.INSERT, id);
        work.run();
    }

    @DistributedTransaction(writesTo = "${callee}", rollbackOnBranchFailure = false)
    public void placeDespiteFailures(String id, Runnable work) {
        jdbc.update(Handlers.INSERT, id);
        work.run();
    }

    @DistributedTransaction(rollbackOnBranchFailure = false)
    public void optionally(Runnable work) {
        work.run();
    }

    @Idempotent(key = "#id")
    @DistributedTransaction(writesTo = "${callee}")
    public void placeOnce(String id, String callee) {
        jdbc.update(Handlers.INSERT, id);
        calls.call(callee, "/write/" + id);
    }

    @DistributedTransaction(writesTo = "${callee}", noRollbackFor = IOException.class)
    public void placeAndThrow(String id, Runnable work) throws IOException {
        writeAndThrow(id, work);
    }

    @DistributedTransaction
    public void placeWithoutRules(String id, Runnable work) throws IOException {
        writeAndThrow(id, work);
    }

    @DistributedTransaction
    @Transactional(noRollbackFor = IOException.class)
    public void placeWithLocalRule(String id, Runnable work) throws IOException {
        writeAndThrow(id, work);
    }

    @DistributedTransaction(noRollbackFor = IOException.class)
    public void placeWithRule(String id, Runnable work) throws IOException {
        writeAndThrow(id, work);
    }

    private void writeAndThrow(String id, Runnable work) throws IOException {
        jdbc.update(Handlers.INSERT, id);
        work.run();
        throw new IOException("No receipt");
    }
}
