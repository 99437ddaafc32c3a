package io.distlock.txn.autoconfigure.manager;

import java.io.Serial;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/** The local transaction of a TCC step, which is meant to be separate from the distributed transaction around it. */
public final class FenceTransactionDefinition extends DefaultTransactionDefinition {

    @Serial
    private static final long serialVersionUID = 1L;

    public FenceTransactionDefinition() {
        super(PROPAGATION_REQUIRES_NEW);
    }
}
