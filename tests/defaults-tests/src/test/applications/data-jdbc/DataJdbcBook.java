package example;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import org.springframework.context.annotation.Primary;
import org.springframework.stereotype.Repository;

@Primary
@Repository
class DataJdbcBook implements Book {

    private final Entries entries;

    DataJdbcBook(Entries entries) {
        this.entries = entries;
    }

    @Override
    @DistributedLock(name = "book")
    public String write(String id) {
        entries.save(new Entry(null, id));
        return "Spring Data JDBC under " + LockHandle.current().orElseThrow().key();
    }
}
