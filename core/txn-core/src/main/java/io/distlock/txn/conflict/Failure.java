package io.distlock.txn.conflict;

import io.distlock.diagnostics.Printable;

/**
 * Where and why the work of a transaction failed. Each part is escaped and shortened to fit one line.
 *
 * @param handler a request mapping, a remote method or the name of a transaction
 */
public record Failure(String service, String handler, String cause) {

    private static final int NAME_LENGTH_MAX = 200;
    private static final int CAUSE_LENGTH_MAX = 1500;

    public Failure {
        service = Printable.of(service, NAME_LENGTH_MAX);
        handler = Printable.of(handler, NAME_LENGTH_MAX);
        cause = Printable.of(cause, CAUSE_LENGTH_MAX);
    }
}
