package io.distlock.txn.autoconfigure.database;

import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.beans.BeansException;
import org.springframework.transaction.PlatformTransactionManager;

/** Reads the {@code dataSource} property that the transaction managers for JDBC and JPA have. */
public final class ManagerDataSource {

    private static final String PROPERTY = "dataSource";

    private ManagerDataSource() {}

    /** Returns the data source of a manager, or of the manager behind a proxy. */
    public static Optional<DataSource> of(PlatformTransactionManager manager) {
        BeanWrapperImpl properties = new BeanWrapperImpl(
                AopProxyUtils.getSingletonTarget(manager) instanceof PlatformTransactionManager target
                        ? target
                        : manager);
        try {
            return properties.isReadableProperty(PROPERTY)
                            && properties.getPropertyValue(PROPERTY) instanceof DataSource found
                    ? Optional.of(found)
                    : Optional.empty();
        } catch (BeansException notSet) {
            return Optional.empty();
        }
    }
}
