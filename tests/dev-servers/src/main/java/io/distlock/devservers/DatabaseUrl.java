package io.distlock.devservers;

import com.mysql.cj.jdbc.MysqlDataSource;
import com.mysql.cj.jdbc.MysqlXADataSource;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;
import org.postgresql.ds.common.BaseDataSource;
import org.postgresql.xa.PGXADataSource;

/** Makes data sources of the URLs of {@link DatabaseServer}, also in another process. The URL says which driver it is. */
public final class DatabaseUrl {

    private static final String MYSQL = "jdbc:mysql:";
    private static final String H2 = "jdbc:h2:";
    private static final String MARIADB = "jdbc:mariadb:";

    private DatabaseUrl() {}

    /** Without pool: every connection is a new one. */
    public static DataSource dataSource(String url) {
        if (url.startsWith(MYSQL)) {
            MysqlDataSource dataSource = new MysqlDataSource();
            dataSource.setUrl(url);
            return dataSource;
        }
        if (url.startsWith(H2)) {
            JdbcDataSource dataSource = new JdbcDataSource();
            dataSource.setURL(url);
            dataSource.setUser("sa");
            return dataSource;
        }
        return url.startsWith(MARIADB) ? mariaDb(url) : postgres(new PGSimpleDataSource(), url);
    }

    /**
     * As {@link #dataSource(String)}, for a connection that may be cut.
     *
     * @param answerLimit longest wait for an answer, in whole seconds
     */
    public static DataSource dataSource(String url, Duration answerLimit) {
        DataSource dataSource =
                dataSource(url.startsWith("jdbc:postgresql:") ? url : url + "&socketTimeout=" + answerLimit.toMillis());
        if (dataSource instanceof BaseDataSource postgres) {
            postgres.setSocketTimeout(Math.toIntExact(answerLimit.toSeconds()));
        }
        return dataSource;
    }

    /** As {@link #dataSource(String)}, for two-phase commit. */
    public static XADataSource xaDataSource(String url) {
        if (url.startsWith(MYSQL)) {
            MysqlXADataSource dataSource = new MysqlXADataSource();
            dataSource.setUrl(url);
            return dataSource;
        }
        return url.startsWith(MARIADB) ? mariaDb(url) : postgres(new PGXADataSource(), url);
    }

    private static <T extends BaseDataSource> T postgres(T dataSource, String url) {
        dataSource.setUrl(url);
        if (dataSource.getUser() == null) {
            dataSource.setUser("postgres");
        }
        return dataSource;
    }

    private static MariaDbDataSource mariaDb(String url) {
        try {
            return new MariaDbDataSource(url);
        } catch (SQLException e) {
            throw new DevServerException("No URL of a MariaDB: " + url, e);
        }
    }
}
