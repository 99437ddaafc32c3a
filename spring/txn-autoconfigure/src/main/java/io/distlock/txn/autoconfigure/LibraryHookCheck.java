package io.distlock.txn.autoconfigure;

import io.distlock.spring.LibraryHook;
import io.distlock.spring.jdbc.DataSourceKind;
import io.distlock.spring.settings.ApplicationProblems;
import java.util.EnumSet;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Reports the internal members that libraries lack. A missing member is rejected only if the application's beans or properties show that a
 * guarantee depends on it.
 */
record LibraryHookCheck(ListableBeanFactory beans, Environment environment) implements SmartInitializingSingleton {

    private static final ClassLoader LOADER = LibraryHookCheck.class.getClassLoader();
    private static final String HIBERNATE_CACHE = "spring.jpa.properties.hibernate.cache.";

    /** With these URLs, a MySQL or MariaDB driver replaces a lost session and keeps the connection open. */
    private static final Pattern FAILOVER = Pattern.compile("(?i)//[^/]*,|autoReconnect=true");

    @Override
    public void afterSingletonsInstantiated() {
        EnumSet.complementOf(EnumSet.of(LibraryHook.REDISSON_CLIENT))
                .forEach(hook -> hook.check(LOADER, ApplicationProblems.of(beans), () -> isNeeded(hook)));
    }

    private boolean isNeeded(LibraryHook hook) {
        boolean isJoined = Integration.of(environment) == Integration.JOINED;
        return switch (hook) {
            case SPRING_ROUTE -> isJoined && hasDataSource(hook.owner);
            case DYNAMIC_ROUTE -> isJoined && hasDataSource(hook.marker);
            case DYNAMIC_TRANSACTION -> isJoined && hasDataSource(hook.marker);
            case FLEX_DATA_SOURCE, FLEX_TRANSACTION -> isJoined && hasDataSource(LibraryHook.FLEX_DATA_SOURCE.owner);
            case MYSQL_SESSION -> hasFailoverUrl("jdbc:mysql:");
            case MARIADB_SESSION -> hasFailoverUrl("jdbc:mariadb:");
            case ENTITY_CACHE, COLLECTION_CACHE, NATURAL_ID_CACHE -> isJoined && isOn("use_second_level_cache");
            case QUERY_CACHE, TIMESTAMPS_CACHE -> isJoined && isOn("use_query_cache");
            case HIKARI_POOL, REDISSON_CLIENT -> false;
        };
    }

    private boolean hasDataSource(String type) {
        return ClassUtils.isPresent(type, LOADER)
                && beans.getBeansOfType(DataSource.class, false, false).values().stream()
                        .anyMatch(each -> DataSourceKind.leadsTo(each, ClassUtils.resolveClassName(type, LOADER)));
    }

    private boolean hasFailoverUrl(String scheme) {
        String url = environment.getProperty("spring.datasource.url", "");
        return url.startsWith(scheme) && FAILOVER.matcher(url).find();
    }

    private boolean isOn(String cache) {
        return Boolean.parseBoolean(environment.getProperty(HIBERNATE_CACHE + cache));
    }
}
