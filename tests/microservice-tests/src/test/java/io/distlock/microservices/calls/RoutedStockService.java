package io.distlock.microservices.calls;

import java.util.Map;
import javax.sql.DataSource;
import javax.sql.XADataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanWrapper;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.boot.jdbc.XADataSourceWrapper;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.web.context.request.RequestContextHolder;

/** The stock service behind a router: requests get the tenant's database, and all other threads get one without items. */
@Import(StockService.class)
class RoutedStockService {

    /** Empty if the URL names the user. */
    private final String user;

    RoutedStockService(@Value("${spring.datasource.username:}") String user) {
        this.user = user;
    }

    @Bean
    DataSource tenant(ObjectProvider<XADataSourceWrapper> jta, @Value("${spring.datasource.url}") String url)
            throws Exception {
        return pool(jta.getIfAvailable(), url);
    }

    @Bean
    DataSource fallback(ObjectProvider<XADataSourceWrapper> jta, @Value("${fallback.url}") String url)
            throws Exception {
        return pool(jta.getIfAvailable(), url);
    }

    @Bean
    @Primary
    DataSource router(@Qualifier("tenant") DataSource tenant, @Qualifier("fallback") DataSource fallback) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return RequestContextHolder.getRequestAttributes() != null;
            }
        };
        router.setTargetDataSources(Map.of(true, tenant, false, fallback));
        return router;
    }

    private DataSource pool(@Nullable XADataSourceWrapper jta, String url) throws Exception {
        return jta != null
                ? jta.wrapDataSource(xa(url))
                : DataSourceBuilder.create()
                        .url(url)
                        .username(user.isEmpty() ? null : user)
                        .build();
    }

    private XADataSource xa(String url) throws ClassNotFoundException {
        BeanWrapper dataSource = new BeanWrapperImpl(
                Class.forName(DatabaseDriver.fromJdbcUrl(url).getXaDataSourceClassName()));
        dataSource.setPropertyValue("url", url);
        if (!user.isEmpty()) {
            dataSource.setPropertyValue("user", user);
        }
        return (XADataSource) dataSource.getWrappedInstance();
    }
}
