package io.distlock.txn.autoconfigure;

import java.util.Map;

/** Adds to what the health of transactions shows. Does not block. */
public interface HealthDetails {

    /** By name; empty if there is nothing to tell. */
    Map<String, Object> details();
}
