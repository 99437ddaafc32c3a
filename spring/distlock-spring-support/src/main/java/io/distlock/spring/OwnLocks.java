package io.distlock.spring;

import java.util.function.BooleanSupplier;

/** Lets transactions recognize distlock's locks, whose {@code unlock} can look like that of any other library in bytecode. */
public interface OwnLocks {

    /** For an application without the lock starter. */
    OwnLocks NONE = () -> () -> false;

    /** Returns a test of whether the calling thread has a bound handle or thread lock now, or has requested one by the time of the test. */
    BooleanSupplier watch();
}
