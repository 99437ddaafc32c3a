package io.distlock.spring.jdbc;

import javax.sql.DataSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** What determines the database that a {@link DataSource} connects to. Ordered from the most to the least predictable. */
public enum DataSourceKind {
    /** A known pool or driver, possibly behind known proxies. Every thread gets the same database. */
    FIXED,
    /** Includes an unknown implementation, which may select a database or schema by the calling thread. */
    UNKNOWN,
    /** Can be replaced while the application runs, as a refresh-scoped bean can. */
    REPLACEABLE,
    /** Selects one of several data sources for each connection. */
    ROUTING;

    /** Inspects a bean and the data sources behind it. Opens no connection, and does not resolve the target of a scoped bean. */
    public static DataSourceKind of(String name, ConfigurableListableBeanFactory beans) {
        return beans.isSingleton(name) || beans.isPrototype(name)
                ? of(beans.getBean(name, DataSource.class))
                : REPLACEABLE;
    }

    /** Inspects a data source and those behind it. Opens no connection. */
    public static DataSourceKind of(DataSource dataSource) {
        return new DataSourceInspection().inspect(dataSource);
    }

    /** Whether a {@link TransparentDataSource} is among the data sources behind this one. Opens no connection. */
    public static boolean leadsToTransparentProxy(DataSource dataSource) {
        return leadsTo(dataSource, TransparentDataSource.class);
    }

    /** Whether the data source or one of its delegates has that type. */
    public static boolean leadsTo(DataSource dataSource, Class<?> type) {
        DataSourceInspection inspection = new DataSourceInspection();
        inspection.inspect(dataSource);
        return inspection.hasVisited(type);
    }

    /** Whether the first statement of a transaction selects the target of a router, and not its start. Opens no connection. */
    public static boolean routesLazily(DataSource dataSource) {
        DataSourceInspection inspection = new DataSourceInspection();
        return inspection.inspect(dataSource) == ROUTING && inspection.hasVisited(LazyConnectionDataSourceProxy.class);
    }

    /** Whether the data source is known to be able to connect to different databases. */
    public boolean isVariable() {
        return this == REPLACEABLE || this == ROUTING;
    }

    /** Completes the sentence "The DataSource ...". */
    public String description() {
        return switch (this) {
            case FIXED -> "connects to one database";
            case UNKNOWN -> "is of an unknown type";
            case REPLACEABLE -> "is scoped or can be replaced at runtime";
            case ROUTING -> "routes between several data sources";
        };
    }
}
