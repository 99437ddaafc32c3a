package io.distlock.txn.log.jdbc;

import static io.distlock.txn.log.jdbc.Records.await;
import static io.distlock.txn.log.jdbc.Records.awaitUnknown;
import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.txn.spi.DecisionRecord;
import io.distlock.txn.spi.Incarnation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The log behind a read/write splitting proxy, and in a database whose default isolation level is SERIALIZABLE. */
@Tag("database")
class DatabaseSetupIT {

    private static final JdbcDecisionLogOptions OPTIONS = InitiatorTests.PATIENT;

    /** The replica has received neither the coordinator's row nor its decision. "Retired" would roll its branches back. */
    @Test
    void ownerThatIsMissingOnAReplicaDoesNotCountAsRetired() {
        DataSource splitting = intercept((method, arguments) -> {
            if (method.equals("prepareStatement") && arguments[0].toString().startsWith("SELECT l.log_id")) {
                arguments[0] = arguments[0].toString().replace("o ON o.incarnation", "o ON 1 = 0 AND o.incarnation");
            }
        });
        try (JdbcDecisionLog coordinator = JdbcDecisionLog.create(InitiatorTests.DATA_SOURCE, "first", OPTIONS);
                JdbcDecisionLog recoverer = JdbcDecisionLog.create(splitting, "second", OPTIONS)) {
            DecisionRecord commit = Records.commit(Records.transaction(await(coordinator.incarnation()), 1));
            await(coordinator.commit(commit));

            awaitUnknown(recoverer.abort(Records.abort(commit.transaction())), "replica");
        }
    }

    /** At SERIALIZABLE, PostgreSQL can abort one of two instances that start at the same time. */
    @Test
    void incarnationIsOpenedDespiteASerializationFailure() {
        AtomicBoolean failed = new AtomicBoolean();
        DataSource conflicting = intercept((method, arguments) -> {
            if (method.equals("commit") && !failed.getAndSet(true)) {
                throw new SQLException("could not serialize access", "40001");
            }
        });
        try (JdbcDecisionLog log = JdbcDecisionLog.create(conflicting, "test", OPTIONS)) {
            Incarnation incarnation = await(log.incarnation());

            assertThat(failed).isTrue();
            assertThat(Records.alive(log, incarnation.id())).contains(true);
        }
    }

    private static DataSource intercept(Interceptor interceptor) {
        return (DataSource) proxy(DataSource.class, InitiatorTests.DATA_SOURCE, interceptor);
    }

    private static Object proxy(Class<?> type, Object target, Interceptor interceptor) {
        return Proxy.newProxyInstance(
                DatabaseSetupIT.class.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    interceptor.before(method.getName(), arguments);
                    try {
                        Object result = method.invoke(target, arguments);
                        return method.getReturnType() == Connection.class
                                ? proxy(Connection.class, result, interceptor)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private interface Interceptor {

        void before(String method, Object[] arguments) throws SQLException;
    }
}
