package io.distlock.microservices;

import io.distlock.devservers.DatabaseUrl;
import java.util.Map;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.jdbc.XADataSourceWrapper;

/** Everything that selects how the databases of a {@link Shop} join transactions: XA, with a log per service. */
final class ShopMode {

    static final String SECRET_PROPERTY = "distlock.txn.http.secret";

    static final Map<String, String> PROPERTIES = Map.of(
            "distlock.initialize-schema", "always",
            "distlock.txn.log.scope", "service",
            "distlock.txn.xa.enabled", "true",
            "distlock.txn.http.enabled", "true",
            "distlock.txn.http.services", "order, stock, account");

    private ShopMode() {}

    /** Creates a pool with the settings of {@code spring.datasource.hikari}. */
    static DataSource dataSource(BeanFactory beans, ShopDatabases.Login login) throws Exception {
        XADataSource database = DatabaseUrl.xaDataSource(login.url());
        new BeanWrapperImpl(database).setPropertyValue("user", login.user());
        return beans.getBean(XADataSourceWrapper.class).wrapDataSource(database);
    }
}
