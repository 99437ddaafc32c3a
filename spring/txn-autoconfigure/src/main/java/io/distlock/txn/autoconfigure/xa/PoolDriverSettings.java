package io.distlock.txn.autoconfigure.xa;

import io.distlock.diagnostics.catalog.JtaProblem;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import javax.sql.XADataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.jdbc.autoconfigure.DataSourceProperties;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.jdbc.autoconfigure.XADataSourceAutoConfiguration;

/**
 * Passes {@code spring.datasource.hikari.data-source-properties} to the driver, which HikariCP omits when it is given a ready data source. As
 * without JTA, they apply only to the data source that Spring Boot creates: a schema or certificate would be wrong for another database.
 * Thread-safe.
 */
record PoolDriverSettings(ConfigurableListableBeanFactory beans) {

    private static final Pattern TLS =
            Pattern.compile("(?i)(?<!cla|acce)ssl|tls|truststore|keystore|certificate|^encrypt$");

    /** Applies them before the first connection. Except for TLS, those that cannot apply only warn, because drivers also ignore unknown names. */
    void apply(String bean, XADataSource database, Properties properties) {
        if (properties.isEmpty()) {
            return;
        }
        if (!isCreatedByBoot(bean)) {
            ApplicationProblems.of(beans).report(JtaProblem.POOL_PROPERTIES_UNUSED, bean, properties.keySet());
            rejectTls(bean, properties.keySet());
            return;
        }
        JdbcConnectionDetails details = beans.getBean(JdbcConnectionDetails.class);
        Map<String, String> explicit =
                new HashMap<>(beans.getBean(DataSourceProperties.class).getXa().getProperties());
        String user = details.getUsername();
        if (user != null) {
            explicit.putIfAbsent("user", user);
        }
        String password = details.getPassword();
        if (password != null) {
            explicit.putIfAbsent("password", password);
        }
        String url = explicit.getOrDefault("url", explicit.getOrDefault("URL", details.getJdbcUrl()));
        List<String> ignored = new DriverProperties(database, url, explicit).apply(properties);
        if (!ignored.isEmpty()) {
            ApplicationProblems.of(beans)
                    .report(
                            JtaProblem.DRIVER_PROPERTY_IGNORED,
                            ignored,
                            bean,
                            database.getClass().getName());
            rejectTls(bean, ignored);
        }
    }

    private void rejectTls(String bean, Collection<?> ignored) {
        List<String> names =
                ignored.stream().map(String::valueOf).filter(TLS.asPredicate()).toList();
        if (!names.isEmpty()) {
            ApplicationProblems.of(beans).reportAtStartup(JtaProblem.TLS_PROPERTY_IGNORED, names, bean);
        }
    }

    private boolean isCreatedByBoot(String bean) {
        return beans.containsBeanDefinition(bean)
                && XADataSourceAutoConfiguration.class
                        .getName()
                        .equals(beans.getBeanDefinition(bean).getFactoryBeanName())
                && beans.getBeanNamesForType(XADataSource.class, true, false).length == 0;
    }
}
