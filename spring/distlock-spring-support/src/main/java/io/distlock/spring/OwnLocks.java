package io.distlock.spring;

/** Lets transactions recognize distlock's locks, whose {@code unlock} looks like that of any other library in bytecode. */
public interface OwnLocks {

    /** Whether a transaction of the calling thread covers a handle or thread lock. */
    boolean areInTransaction();
}
