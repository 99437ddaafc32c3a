package io.distlock.boot3tests.flex;

import com.mybatisflex.annotation.UseDataSource;
import com.mybatisflex.core.datasource.DataSourceKey;
import com.mybatisflex.core.row.Db;
import io.distlock.txn.DistributedTransaction;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Mapper;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.cursor.Cursor;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.http.HttpStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** A service with the starter of MyBatis-Flex and its default transaction manager. */
@SpringBootApplication(exclude = HibernateJpaAutoConfiguration.class)
public class FlexApplication {

    @Mapper
    public interface Entries {

        @Insert("INSERT INTO entry VALUES (#{id})")
        void add(String id);

        @Select("SELECT id FROM entry")
        Cursor<String> all();
    }

    @RestController
    public static class Ledger {

        private final Entries entries;
        private final ApplicationEventPublisher events;
        private final List<String> announced = new CopyOnWriteArrayList<>();

        Ledger(Entries entries, ApplicationEventPublisher events) {
            this.entries = entries;
            this.events = events;
        }

        @PostMapping("/entries")
        @Transactional
        public void add(@RequestParam String id) {
            entries.add(id);
            events.publishEvent(id);
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void audit(String id) {
            entries.add(id);
        }

        @UseDataSource("archive")
        public void archive(String id) {
            entries.add(id);
        }

        @PostMapping("/archive")
        @DistributedTransaction
        public void archiveAndAdd(@RequestParam String id) {
            DataSourceKey.use("archive", () -> entries.add(id));
            entries.add(id);
        }

        @PostMapping("/archive-in-transaction")
        @DistributedTransaction
        public void archiveInTransactionAndAfterIt(@RequestParam String id) {
            Db.tx(() -> {
                DataSourceKey.use("archive", () -> entries.add(id));
                return true;
            });
            DataSourceKey.use("archive", () -> entries.add(id));
        }

        @PostMapping("/archive-and-fail")
        @DistributedTransaction
        public void archiveAndFail(@RequestParam String id) {
            DataSourceKey.use("archive", () -> entries.add(id));
            throw new ResponseStatusException(HttpStatus.CONFLICT);
        }

        public void addAndArchive(String id) {
            entries.add(id);
            DataSourceKey.use("archive", () -> entries.add(id));
        }

        @Transactional
        public void local(Runnable work) {
            work.run();
        }

        @DistributedTransaction
        public void distributed(Runnable work) {
            work.run();
        }

        @TransactionalEventListener
        public void announce(String id) {
            announced.add(id);
        }

        public List<String> announced() {
            return announced;
        }
    }
}
