package io.distlock.txn.log.jdbc;

import io.distlock.tck.txn.DecisionLogContract;
import io.distlock.txn.spi.DecisionLog;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;

@Tag("slow")
class H2DecisionLogTests extends DecisionLogContract {

    private final DataSource dataSource = H2.withTables();

    @Override
    protected DecisionLog open(String description) {
        return JdbcDecisionLog.create(dataSource, description, Records.GENEROUS);
    }
}
