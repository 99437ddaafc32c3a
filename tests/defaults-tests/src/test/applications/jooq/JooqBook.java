package example;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import org.jooq.Constants;
import org.jooq.DSLContext;
import org.jooq.impl.DSL;
import org.springframework.context.annotation.Primary;
import org.springframework.stereotype.Repository;

@Primary
@Repository
class JooqBook implements Book {

    private final DSLContext jooq;

    JooqBook(DSLContext jooq) {
        this.jooq = jooq;
    }

    @Override
    @DistributedLock(name = "book")
    public String write(String id) {
        jooq.insertInto(DSL.table("entry"), DSL.field("item")).values(id).execute();
        return "jOOQ " + Constants.MINOR_VERSION + " under " + LockHandle.current().orElseThrow().key();
    }
}
