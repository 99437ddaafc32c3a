package io.distlock.txn.autoconfigure.http.reactive;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.TestTimeout;
import java.net.SocketTimeoutException;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** The thread of the call's timer is paused in these tests, so the connector's timer always fires first. */
class ResponseTimerTests {

    private static final Duration READ_TIMEOUT = Duration.ofMillis(20);

    private final Scheduler paused = Schedulers.newSingle("paused-timer");
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final SocketTimeoutException ofConnector = new SocketTimeoutException();
    private final Mono<String> silent = Mono.delay(READ_TIMEOUT).then(Mono.error(ofConnector));

    @BeforeEach
    void pause() {
        paused.schedule(resumed::join);
    }

    @AfterEach
    void resume() {
        resumed.complete(null);
        paused.dispose();
    }

    @Test
    void headersTimeOutWithTheExceptionOfTheCall() {
        Mono<String> response = new ResponseTimer(READ_TIMEOUT, paused).limitHeaders(silent);

        assertThatThrownBy(() -> response.block(TestTimeout.LIMIT))
                .cause()
                .isInstanceOf(TimeoutException.class)
                .hasSuppressedException(ofConnector);
    }

    @Test
    void bodyTimesOutWithTheExceptionOfTheCall() {
        ResponseTimer timer = new ResponseTimer(READ_TIMEOUT, paused);

        assertThatThrownBy(
                        () -> timer.limitBody(silent.flux(), TestTimeout.NEVER).blockLast(TestTimeout.LIMIT))
                .cause()
                .isInstanceOf(HttpTimeoutException.class)
                .hasSuppressedException(ofConnector);
    }

    @Test
    void shorterTimeoutOfTheConnectorKeepsItsException() {
        ResponseTimer timer = new ResponseTimer(TestTimeout.NEVER, paused);

        assertThatThrownBy(() -> timer.limitHeaders(silent).block(TestTimeout.LIMIT))
                .cause()
                .isSameAs(ofConnector);
        assertThatThrownBy(
                        () -> timer.limitBody(silent.flux(), TestTimeout.NEVER).blockLast(TestTimeout.LIMIT))
                .cause()
                .isSameAs(ofConnector);
    }
}
