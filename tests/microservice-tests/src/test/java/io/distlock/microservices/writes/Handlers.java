package io.distlock.microservices.writes;

import static org.springframework.transaction.annotation.Propagation.REQUIRES_NEW;

import io.distlock.devservers.DatabaseUrl;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Propagation;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.env.Environment;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Each handler is asked to write one row with the ID in its path. */
@RestController
class Handlers {

    static final String INSERT = "INSERT INTO entry (id) VALUES (?)";

    @Autowired
    private JdbcTemplate jdbc;

    @Autowired
    private TransactionTemplate local;

    @Autowired
    private Environment environment;

    @Autowired
    private Reservations reservations;

    @Autowired
    private Calls calls;

    @PostMapping("/write/{id}")
    @Transactional
    public void write(@PathVariable String id) {
        jdbc.update(INSERT, id);
    }

    @PostMapping("/mandatory/{id}")
    @DistributedTransaction(propagation = Propagation.MANDATORY)
    public void mandatory(@PathVariable String id) {
        jdbc.update(INSERT, id);
    }

    @PostMapping("/unavailable/{id}")
    public ResponseEntity<Void> unavailable() {
        return ResponseEntity.internalServerError().build();
    }

    @PostMapping("/failing/{id}")
    public ResponseEntity<Void> failing(@PathVariable String id) {
        jdbc.update(INSERT, id);
        return unavailable();
    }

    @PostMapping("/error-code/{id}")
    public String errorCode() {
        return "OUT_OF_STOCK";
    }

    /** On MySQL, the branch keeps the gap lock of an undone insert, so a later try must use another table. */
    @PostMapping("/undone-item/{id}")
    public void undoneItem() {
        undo("INSERT INTO item (id) VALUES (?)", 1);
    }

    @PostMapping("/undone/{id}")
    public String undone(@PathVariable String id) {
        undo(INSERT, id);
        return "OUT_OF_STOCK";
    }

    @PostMapping("/undone-independently/{id}")
    @Transactional(propagation = REQUIRES_NEW)
    public void undoneIndependently(@PathVariable String id) {
        jdbc.update(INSERT, id);
        TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    }

    @PostMapping("/own-pool/{id}")
    public void ownPool(@PathVariable String id) {
        new JdbcTemplate(DatabaseUrl.dataSource(environment.getRequiredProperty("spring.datasource.url")))
                .update(INSERT, id);
    }

    @PostMapping("/try/{id}")
    public void reserve(@PathVariable String id) {
        reservations.reserve(id);
    }

    @PostMapping("/try-after-undone/{id}")
    public void reserveAfterOptionalWork(@PathVariable String id) {
        undo("INSERT INTO item (id) VALUES (?)", 1);
        reservations.reserve(id);
    }

    @PostMapping("/try-after-lookup/{id}")
    public void reserveAfterFailedLookup(@PathVariable String id) {
        local.executeWithoutResult(TransactionStatus::setRollbackOnly);
        reservations.reserve(id);
    }

    @PostMapping("/forward/{service}/{handler}/{id}")
    public void forward(@PathVariable String service, @PathVariable String handler, @PathVariable String id) {
        calls.call(service, "/" + handler + "/" + id);
    }

    @PostMapping("/require/{handler}/{id}")
    @DistributedTransaction(writesTo = "${callee}")
    public void require(@PathVariable String handler, @PathVariable String id) {
        jdbc.update(INSERT, id);
        forward(environment.getRequiredProperty("callee"), handler, id);
    }

    /** The locking read keeps the branch, so it is prepared although its write is undone. */
    private void undo(String insert, Object id) {
        jdbc.queryForList("SELECT id FROM item WHERE id = 1 FOR UPDATE");
        local.executeWithoutResult(status -> {
            jdbc.update(insert, id);
            status.setRollbackOnly();
        });
    }

    @TccParticipant(name = "reservations")
    static class Reservations {

        @Autowired
        private JdbcTemplate jdbc;

        @Try(compensating = true)
        public void reserve(String id) {
            jdbc.update(INSERT, id);
        }

        @Cancel
        public void release(String id) {
            jdbc.update("DELETE FROM entry WHERE id = ?", id);
        }
    }
}
