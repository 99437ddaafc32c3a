package io.distlock.txn.autoconfigure.xa;

import static org.assertj.core.api.Assertions.assertThat;

import com.mysql.cj.conf.ConnectionUrl;
import com.mysql.cj.jdbc.MysqlXADataSource;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.xa.PGXADataSource;

/** Configures the data sources of real drivers, without connecting. */
class DriverPropertiesTests {

    @Test
    void postgresGetsThoseThatItKnowsAndThatAreNotSetOtherwise() {
        String url = "jdbc:postgresql://localhost/orders?currentSchema=shop&ApplicationName=orders";
        PGXADataSource database = new PGXADataSource();
        database.setUrl(url);
        database.setSocketTimeout(5);

        List<String> ignored = new DriverProperties(database, url, Map.of("socket-timeout", "5"))
                .apply(Map.of(
                        "sslmode", "verify-full",
                        "ApplicationName", "orders",
                        "currentSchema", "other",
                        "socketTimeout", "9",
                        "cachePrepStmts", "true"));

        assertThat(ignored).containsExactly("cachePrepStmts", "currentSchema", "socketTimeout");
        assertThat(database.getSslMode()).isEqualTo("verify-full");
        assertThat(database.getCurrentSchema()).isEqualTo("shop");
        assertThat(database.getSocketTimeout()).isEqualTo(5);
    }

    @Test
    void mysqlGetsValuesWithReservedCharacters() {
        String url = "jdbc:mysql://localhost/orders";
        MysqlXADataSource database = new MysqlXADataSource();
        database.setUrl(url);
        Map<String, String> properties =
                Map.of("sslMode", "VERIFY_IDENTITY", "trustCertificateKeyStorePassword", "a&b +=%");

        assertThat(new DriverProperties(database, url, Map.of()).apply(properties))
                .isEmpty();

        assertThat(ConnectionUrl.getConnectionUrlInstance(database.getUrl(), null)
                        .getConnectionArgumentsAsProperties())
                .containsAllEntriesOf(properties);
    }

    @Test
    void mariaDbKeepsItsCredentials() throws SQLException {
        String url = "jdbc:mariadb://localhost/orders?connectTimeout=7";
        MariaDbDataSource database = new MariaDbDataSource(url);
        database.setUser("shop");

        List<String> ignored = new DriverProperties(database, url, Map.of())
                .apply(Map.of("sslMode", "verify-full", "keyStorePassword", "a&b"));

        assertThat(ignored).containsExactly("keyStorePassword");
        assertThat(database.getUrl()).containsIgnoringCase("sslMode=verify").contains("connectTimeout=7");
        assertThat(database.getUser()).isEqualTo("shop");
    }
}
