package io.distlock.txn.autoconfigure.http.client;

import io.distlock.txn.autoconfigure.http.BranchCall;
import io.distlock.txn.autoconfigure.http.CallBodies;
import io.distlock.txn.autoconfigure.http.Headers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpRequest;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.client.ClientHttpResponse;

/** A response whose body is in memory. Confined to one thread. */
record BufferedCallResponse(HttpStatusCode status, String reason, HttpHeaders headers, InputStream body)
        implements ClientHttpResponse {

    /** Reads and closes the response of a call, whichever request factory has sent it; {@link CallBodies} has the reason. */
    static BufferedCallResponse of(HttpRequest request, ClientHttpResponse response, BranchCall call)
            throws IOException {
        try (response) {
            HttpStatusCode status = response.getStatusCode();
            HttpHeaders headers = response.getHeaders();
            // HttpURLConnection throws instead of returning the empty body of an error.
            byte[] body = status.isError() && headers.getContentLength() == 0 && isAsReceived(response)
                    ? new byte[0]
                    : CallBodies.read(response.getBody(), call);
            if (isAsReceived(response) && !Headers.contains(headers, HttpHeaders.CONTENT_ENCODING)) {
                CallBodies.requireComplete(
                        request.getMethod().name(), status.value(), headers.getContentLength(), body);
            }
            return new BufferedCallResponse(status, response.getStatusText(), headers, new ByteArrayInputStream(body));
        }
    }

    /** An interceptor of the application can return another body under the same headers. */
    private static boolean isAsReceived(ClientHttpResponse response) {
        return response instanceof BufferedCallResponse
                || response.getClass().getPackageName().equals(ClientHttpResponse.class.getPackageName());
    }

    @Override
    public HttpStatusCode getStatusCode() {
        return status;
    }

    @Override
    public String getStatusText() {
        return reason;
    }

    @Override
    public HttpHeaders getHeaders() {
        return headers;
    }

    @Override
    public InputStream getBody() {
        return body;
    }

    @Override
    public void close() {
        try {
            body.close();
        } catch (IOException e) {
            // in memory
        }
    }
}
