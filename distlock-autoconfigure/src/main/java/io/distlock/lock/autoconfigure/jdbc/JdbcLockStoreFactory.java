package io.distlock.lock.autoconfigure.jdbc;

import io.distlock.lock.autoconfigure.LockStoreFactory;
import io.distlock.lock.jdbc.JdbcLockStore;
import io.distlock.lock.jdbc.JdbcLockStoreOptions;

/** Makes stores in a database of the application. */
record JdbcLockStoreFactory(JdbcLockStoreOptions options, LockDataSources dataSources) implements LockStoreFactory {

    /** Is in the jar of the starter for locks in a database. */
    static final String STARTER = "META-INF/distlock/jdbc-starter";

    @Override
    public String type() {
        return "jdbc";
    }

    /** Almost every application has a database, so that alone chooses nothing. */
    @Override
    public boolean isConfigured() {
        return getClass().getClassLoader().getResource(STARTER) != null;
    }

    @Override
    public void validate() {
        dataSources.requireSupported();
    }

    @Override
    public String place() {
        return "DataSource '%s'".formatted(dataSources.requireName());
    }

    @Override
    public Created create() {
        LockDataSources.Opened opened = dataSources.open();
        return new Created(JdbcLockStore.create(opened.dataSource(), options), opened.afterClose());
    }
}
