package io.distlock.txn.autoconfigure.http.reactive;

import io.distlock.concurrent.DaemonThreads;
import io.distlock.txn.autoconfigure.http.HttpBranchProperties;
import java.util.concurrent.ThreadFactory;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * The threads that handle incoming calls. {@linkplain io.distlock.txn.remote.LaterCalls Later calls} have their own. The schedulers are not
 * beans, because the application could take them for its own. Thread-safe.
 */
record HttpBranchThreads(Scheduler firstCalls, Scheduler laterCalls) {

    private static final int IDLE_SECONDS = 30;

    static HttpBranchThreads of(HttpBranchProperties.Server server) {
        ThreadFactory threads = DaemonThreads.numbered("distlock-txn-http-");
        return new HttpBranchThreads(
                Schedulers.newBoundedElastic(server.threads(), server.queueSize(), threads, IDLE_SECONDS),
                Schedulers.newBoundedElastic(server.threads(), server.queueSize(), threads, IDLE_SECONDS));
    }

    void close() {
        firstCalls.dispose();
        laterCalls.dispose();
    }
}
