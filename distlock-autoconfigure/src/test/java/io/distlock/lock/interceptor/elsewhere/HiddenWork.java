package io.distlock.lock.interceptor.elsewhere;

import io.distlock.lock.DistributedLock;

/** A superclass whose locked method is invisible to subclasses in other packages. */
public class HiddenWork {

    @DistributedLock("stock")
    void work() {}
}
