package io.distlock.txn.autoconfigure;

import io.distlock.spring.ConfigurationException;
import java.io.Serial;

/** The application is not set up for the transactions that it asks for. */
public final class TransactionConfigurationException extends ConfigurationException {

    @Serial
    private static final long serialVersionUID = 1L;

    public TransactionConfigurationException(String message, String action) {
        super(message, action);
    }
}
