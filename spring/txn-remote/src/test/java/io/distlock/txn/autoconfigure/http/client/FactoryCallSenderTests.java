package io.distlock.txn.autoconfigure.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.devservers.TestTimeout;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.SimpleClientHttpRequestFactory;
import org.springframework.mock.http.client.MockClientHttpRequest;

/** The exchange runs on the caller's thread in these tests, so the socket's timer always fires first, as it does if the caller is paused. */
class FactoryCallSenderTests {

    private static final Duration READ_TIMEOUT = Duration.ofMillis(100);

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @ParameterizedTest
    @ValueSource(strings = {"/silent", "/endless"})
    void callTimesOutWithItsOwnException(String path) {
        Throwable failure = catchThrowable(() -> send(path, READ_TIMEOUT));

        assertThat(failure).isInstanceOf(HttpTimeoutException.class).hasNoCause();
        assertThat(failure.getSuppressed()).hasExactlyElementsOfTypes(SocketTimeoutException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/silent", "/endless"})
    void shorterTimeoutOfTheFactoryKeepsItsException(String path) {
        assertThatThrownBy(() -> send(path, TestTimeout.NEVER)).isInstanceOf(SocketTimeoutException.class);
    }

    private void send(String path, Duration timeout) throws IOException {
        SimpleClientHttpRequestFactory factory = new SimpleClientHttpRequestFactory();
        factory.setReadTimeout(READ_TIMEOUT);
        new FactoryCallSender(factory, Runnable::run)
                .send(new MockClientHttpRequest(HttpMethod.POST, URI.create(stock.url() + path)), new byte[0], timeout)
                .close();
    }
}
