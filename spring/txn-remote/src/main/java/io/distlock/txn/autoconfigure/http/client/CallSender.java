package io.distlock.txn.autoconfigure.http.client;

import java.io.IOException;
import java.time.Duration;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.ClientHttpResponse;

/** Sends calls within transactions. It buffers the response, as the called service does. Thread-safe. */
public interface CallSender extends DisposableBean {

    /** Returns the response, or fails if it is not complete within the timeout. */
    ClientHttpResponse send(HttpRequest request, byte[] body, Duration timeout) throws IOException;
}
