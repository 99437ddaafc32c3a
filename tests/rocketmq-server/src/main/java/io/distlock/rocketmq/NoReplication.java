package io.distlock.rocketmq;

import org.apache.rocketmq.store.CommitLog.GroupCommitRequest;
import org.apache.rocketmq.store.PutMessageStatus;
import org.apache.rocketmq.store.ha.DefaultHAService;

/** Replaces the service for replicas, which binds all interfaces and has no setting for an address. */
public final class NoReplication extends DefaultHAService {

    @Override
    public void start() {}

    /** Called if the broker's settings require a replica to confirm a message. */
    @Override
    public void putRequest(GroupCommitRequest request) {
        request.wakeupCustomer(PutMessageStatus.SLAVE_NOT_AVAILABLE);
    }
}
