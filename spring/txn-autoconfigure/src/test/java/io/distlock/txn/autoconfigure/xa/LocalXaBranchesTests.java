package io.distlock.txn.autoconfigure.xa;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.SchemaInitialization;
import io.distlock.txn.autoconfigure.database.LocalXaBranches;
import io.distlock.txn.autoconfigure.database.XaProperties;
import io.distlock.txn.autoconfigure.database.XaResources;
import io.distlock.txn.xa.EnlistingDataSource;
import io.distlock.txn.xa.TransactionContext;
import io.distlock.txn.xa.XaParticipant;
import io.distlock.txn.xa.XaSource;
import io.distlock.txn.xa.XaTransactionManager;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.mockito.Mockito;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.mock.env.MockEnvironment;

/** Outcome markers behind a routing DataSource. No transaction is active, so they commit at once. */
class LocalXaBranchesTests {

    private final XaResources resources = XaResources.of(
            Binder.get(new MockEnvironment()).bindOrCreate("distlock.txn.xa", XaProperties.class),
            new MockEnvironment(),
            new DefaultListableBeanFactory());
    private final DataSource north = database("north");
    private final DataSource south = database("south");
    private final LocalXaBranches branches = new LocalXaBranches(
            resources, () -> XaPoolDataSource.databaseBehind(router()), SchemaInitialization.ALWAYS);
    private String route = "none";
    private int calls;

    @AfterEach
    void close() {
        resources.participants().forEach(XaParticipant::close);
    }

    @Test
    void eachCallUsesTheDatabaseOfItsOwnRoute() throws Exception {
        mark("north");
        mark("south");

        assertThat(markersIn(north)).isOne();
        assertThat(markersIn(south)).isOne();
    }

    @Test
    void firstCallWithoutARouteDoesNotDisableMarkers() throws Exception {
        assertThat(mark("none")).isFalse();

        assertThat(mark("north")).isTrue();
        assertThat(mark("none")).isTrue();
    }

    private boolean mark(String key) throws Exception {
        route = key;
        TransactionId transaction = new TransactionId("00000000000000a1", "00000000000000b1", ++calls);
        return branches.mark(new BranchId(transaction, "1.7", "stock")).isPresent();
    }

    private static Integer markersIn(DataSource database) {
        return new JdbcTemplate(database).queryForObject("SELECT count(*) FROM distlock_txn_branch", Integer.class);
    }

    private DataSource router() {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return route;
            }
        };
        router.setTargetDataSources(Map.of("north", north, "south", south));
        router.afterPropertiesSet();
        return router;
    }

    private DataSource database(String name) {
        JdbcDataSource h2 = new JdbcDataSource();
        h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        XaParticipant participant = resources.register(name, XaSource.of(h2), false);
        XaTransactionManager manager =
                new XaTransactionManager(Mockito.mock(TransactionContext.class), TransactionOptions.of("test"));
        return new EnlistingDataSource(() -> participant, h2, () -> manager, connection -> {}, false);
    }
}
