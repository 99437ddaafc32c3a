package io.distlock.txn.autoconfigure.xa;

import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.database.ResourceBeans;
import io.distlock.txn.autoconfigure.database.XaProperties;
import io.distlock.txn.autoconfigure.database.XaResources;
import io.distlock.txn.autoconfigure.database.XaResources.XaResourceBean;
import io.distlock.txn.xa.EnlistingDataSource;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.beans.factory.SmartInitializingSingleton;

/** Rejects data sources and connection factories that JTA would leave out. Confined to the thread that starts the context. */
record XaStartupChecks(XaProperties properties, XaResources resources, ResourceBeans beans)
        implements SmartInitializingSingleton {

    private static final String NOT_XA_ON_PURPOSE = "nonXa";

    @Override
    public void afterSingletonsInstantiated() {
        requireXaDataSources();
        requireXaConnectionFactories();
    }

    private void requireXaDataSources() {
        List<String> others = new ArrayList<>();
        beans.dataSources().forEach((name, dataSource) -> {
            if (!isXa(dataSource) && !properties.nonXaDataSources().contains(name)) {
                others.add(name);
            }
        });
        if (others.size() > 1) {
            throw new TransactionConfigurationException(
                    "distlock.txn.xa.enabled is true, and the DataSource beans %s are not XA: two of them cannot commit as one"
                            .formatted(quoted(others)),
                    "Make them of XADataSources with the XADataSourceWrapper bean; those whose work belongs to no transaction"
                            + " can be named in distlock.txn.xa.non-xa-data-sources.");
        }
        if (!others.isEmpty()) {
            throw new TransactionConfigurationException(
                    "distlock.txn.xa.enabled is true, and DataSource bean %s is not XA: its work would not be rolled back with that of others"
                            .formatted(quoted(others)),
                    "Make it of an XADataSource: by spring.datasource.url, or as a bean, return"
                            + " xaDataSourceWrapper.wrapDataSource(xaDataSource). If its work belongs to no transaction, name it"
                            + " in distlock.txn.xa.non-xa-data-sources.");
        }
    }

    static boolean isXa(DataSource dataSource) {
        try {
            return dataSource instanceof EnlistingDataSource || dataSource.isWrapperFor(EnlistingDataSource.class);
        } catch (java.sql.SQLException | RuntimeException e) {
            return false;
        }
    }

    private void requireXaConnectionFactories() {
        List<String> known =
                resources.beans().stream().map(XaResourceBean::bean).toList();
        List<String> others = beans.connectionFactories().keySet().stream()
                .filter(name -> !known.contains(name) && !name.startsWith(NOT_XA_ON_PURPOSE))
                .toList();
        if (!others.isEmpty()) {
            throw new TransactionConfigurationException(
                    "distlock.txn.xa.enabled is true, and the ConnectionFactory beans %s are not XA: messages would be sent although"
                                    .formatted(quoted(others))
                            + " the transaction rolls back",
                    "Add org.messaginghub:pooled-jms, and make them of XAConnectionFactories with the XAConnectionFactoryWrapper"
                            + " bean. A bean that belongs to no transaction needs a name that begins with '%s'."
                                    .formatted(NOT_XA_ON_PURPOSE));
        }
    }

    private static String quoted(List<String> names) {
        return "'" + String.join("', '", names) + "'";
    }
}
