package io.distlock.txn.xa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.txn.BranchId;
import io.distlock.txn.TransactionId;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Callable;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

/** A connection may return to the pool at prepare only if {@code xa_detach_on_prepare} is on. */
class MySqlXaResourceTests {

    private static final Xid XID =
            BranchXid.of(new BranchId(new TransactionId("00000000000000a1", "00000000000000b2", 1), "1", "stock"));

    private final FakeResource driver = new FakeResource();

    @Test
    void detachingServerReleasesTheConnection() throws Exception {
        assertThat(resourceOfMySql(() -> true)).isInstanceOf(DetachingXaResource.class);
    }

    @Test
    void attachedBranchHasAShortIdleTimeoutUntilItEnds() throws Exception {
        XAResource resource = resourceOfMySql(() -> false);

        resource.prepare(XID);
        resource.commit(XID, false);

        assertThat(resource).isNotInstanceOf(DetachingXaResource.class);
        assertThat(driver.calls)
                .containsExactly(
                        "SET @distlock_wait_timeout = @@SESSION.wait_timeout, SESSION wait_timeout = 10",
                        "prepare",
                        "role",
                        "commit",
                        "SET SESSION wait_timeout = @distlock_wait_timeout",
                        "role");
    }

    @Test
    void serverWithoutTheVariableKeepsBranchesAttached() throws Exception {
        XAResource resource = resourceOfMySql(() -> {
            throw new SQLException("Unknown system variable 'xa_detach_on_prepare'", "HY000", 1193);
        });

        assertThat(resource).isExactlyInstanceOf(RoleCheckingXaResource.class);
    }

    @Test
    void otherFailureToReadTheVariableIsThrown() {
        SQLException lost = new SQLException("Lost connection", "08S01", 2013);

        assertThatThrownBy(() -> resourceOfMySql(() -> {
                    throw lost;
                }))
                .isSameAs(lost);
    }

    private XAResource resourceOfMySql(Callable<Boolean> detachOnPrepare) throws SQLException {
        DatabaseMetaData metaData = fake(
                DatabaseMetaData.class,
                (proxy, method, arguments) -> method.getName().equals("getDatabaseProductName") ? "MySQL" : "8.4.0");
        Statement statement = fake(Statement.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "executeQuery" -> {
                if (((String) arguments[0]).contains("@@read_only")) {
                    driver.calls.add("role");
                    yield row(false);
                }
                assertThat(arguments).containsExactly("SELECT @@xa_detach_on_prepare");
                yield row(detachOnPrepare.call());
            }
            case "execute" -> driver.calls.add((String) arguments[0]);
            default -> null;
        });
        Connection connection = fake(
                Connection.class,
                (proxy, method, arguments) -> method.getName().equals("getMetaData") ? metaData : statement);
        return MySqlXaResource.wrapIfNeeded(connection, driver);
    }

    private static ResultSet row(boolean value) {
        return fake(
                ResultSet.class, (proxy, method, arguments) -> method.getName().equals("next") || value);
    }

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(MySqlXaResourceTests.class.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
