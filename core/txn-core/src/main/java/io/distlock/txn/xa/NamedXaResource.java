package io.distlock.txn.xa;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * A driver's resource together with the participant that finds its branches again after a crash. Only such ones can be enlisted.
 * The driver of PostgreSQL reports a prepare that was none, after an error that the work has swallowed; connections of an {@link
 * EnlistingDataSource} notice that, whoever enlists its resource by hand has to roll back after any error.
 *
 * <p>As thread-safe as the driver's.
 */
public final class NamedXaResource extends DelegatingXaResource {

    private final XaParticipant participant;
    private final XAResource resource;

    public NamedXaResource(XaParticipant participant, XAResource resource) {
        super(resource);
        this.participant = participant;
        this.resource = resource;
    }

    public XaParticipant participant() {
        return participant;
    }

    /** The driver's. */
    XAResource resource() {
        return resource;
    }

    @Override
    public boolean isSameRM(XAResource other) throws XAException {
        return resource.isSameRM(other instanceof NamedXaResource named ? named.resource : other);
    }
}
