package io.distlock.spring;

/**
 * Lets locks ask about earlier calls of the current distributed transaction to this service. Bound as a transaction resource, with this
 * type as its key, while an incoming call runs.
 */
@FunctionalInterface
public interface EarlierCalls {

    /**
     * Rolls the transaction back and throws if an earlier call is still prepared, because that call may be the lock's holder.
     *
     * @param lock the lock that could not be acquired
     */
    void rejectIfTheyMayHold(String lock);
}
