package io.distlock.microservices;

import com.zaxxer.hikari.HikariDataSource;
import io.distlock.devservers.DatabaseUrl;
import java.util.Locale;
import java.util.Map;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.context.ApplicationContext;

/**
 * How the databases of a service join transactions. Tests mix the modes among their services, unless {@code -Dservices.mode=jta} or
 * {@code joined} selects one for all.
 */
public enum ServiceMode {
    JTA("application"),
    JOINED("joined");

    private final String configName;

    ServiceMode(String configName) {
        this.configName = configName;
    }

    public ServiceMode unlessOverridden() {
        String selected = System.getProperty("services.mode", "");
        return selected.isEmpty() ? this : valueOf(selected.toUpperCase(Locale.ROOT));
    }

    public ServiceMode other() {
        return this == JTA ? JOINED : JTA;
    }

    /** The property that selects this mode's configuration file. */
    public String configuration() {
        return "spring.config.name=" + configName;
    }

    /** The properties that select this mode without a configuration file. */
    public Map<String, String> properties() {
        return switch (this) {
            case JTA ->
                Map.of(
                        "distlock.txn.log.scope", "service",
                        "distlock.txn.xa.enabled", "true",
                        "distlock.txn.http.enabled", "true",
                        "distlock.txn.http.services", "order, stock, account");
            case JOINED -> Map.of("distlock.txn.services", "order, stock, account");
        };
    }

    /** Creates a pool for the application's mode, with the settings of {@code spring.datasource.hikari}. */
    public static DataSource dataSource(ApplicationContext application, String url, String user) throws Exception {
        if (application.getEnvironment().getProperty("distlock.txn.xa.enabled", Boolean.class, false)) {
            XADataSource database = DatabaseUrl.xaDataSource(url);
            new BeanWrapperImpl(database).setPropertyValue("user", user);
            return application.getBean(XADataSourceWrapper.class).wrapDataSource(database);
        }
        HikariDataSource pool = new HikariDataSource();
        Binder.get(application.getEnvironment()).bind("spring.datasource.hikari", Bindable.ofInstance(pool));
        pool.setJdbcUrl(url);
        pool.setUsername(user);
        return pool;
    }
}
