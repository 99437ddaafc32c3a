package io.distlock.txn.xa;

import java.sql.Connection;

/**
 * The resource of a MySQL server with {@code xa_detach_on_prepare}, whose connection can return to the pool once its branch is prepared.
 *
 * <p>It sends the XA statements itself, because the drivers assume that a branch keeps its connection. Connector/J would reject local
 * transactions on it until phase two. With {@code pinGlobalTxToPhysicalConnection}, the drivers would send phase two over it while another
 * transaction uses it. As thread-safe as the connection.
 */
final class DetachingXaResource extends RoleCheckingXaResource {

    DetachingXaResource(Connection connection) {
        super(connection, new MySqlStatements(connection));
    }
}
