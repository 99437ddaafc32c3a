package io.distlock.txn.autoconfigure.http.reactive;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.devservers.TestTimeout;
import io.distlock.txn.autoconfigure.http.reactive.BranchConnector.BoundedResponse;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.client.reactive.MockClientHttpResponse;
import reactor.core.publisher.Flux;

class BoundedResponseTests {

    @Test
    void bodyThatNeverEndsTimesOut() {
        MockClientHttpResponse stalled = new MockClientHttpResponse(HttpStatus.OK);
        stalled.setBody(Flux.never());

        assertThatThrownBy(() -> new BoundedResponse(
                                stalled, ResponseTimer.start(TestTimeout.NEVER), Duration.ofMillis(20))
                        .getBody()
                        .blockLast(TestTimeout.LIMIT))
                .hasCauseInstanceOf(HttpTimeoutException.class);
    }

    /** Some libraries limit the whole exchange, so their timer can fire before the body is subscribed. */
    @Test
    void failureAfterTheDeadlineOfTheCallIsItsTimeout() {
        MockClientHttpResponse aborted = new MockClientHttpResponse(HttpStatus.OK);
        aborted.setBody(Flux.error(new TimeoutException("Total timeout elapsed")));

        assertThatThrownBy(() -> new BoundedResponse(aborted, ResponseTimer.start(Duration.ZERO), TestTimeout.NEVER)
                        .getBody()
                        .blockLast(TestTimeout.LIMIT))
                .hasCauseInstanceOf(HttpTimeoutException.class);
    }
}
