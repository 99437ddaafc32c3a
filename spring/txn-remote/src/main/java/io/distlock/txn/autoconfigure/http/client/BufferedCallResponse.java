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

    /** Reads the body of a call's response, whichever request factory has sent it; {@link CallBodies} has the reason. */
    static ClientHttpResponse complete(HttpRequest request, ClientHttpResponse response, BranchCall call)
            throws IOException {
        try {
            HttpStatusCode status = response.getStatusCode();
            if (!CallBodies.matters(request.getMethod().name(), status.value())) {
                return response;
            }
            InputStream stream = response.getBody();
            byte[] body = CallBodies.read(stream, call);
            CallBodies.requireComplete(declaredBytes(response), body);
            if (isRepeatable(response, stream)) {
                return response;
            }
            try (response) {
                return new BufferedCallResponse(
                        status, response.getStatusText(), response.getHeaders(), new ByteArrayInputStream(body));
            }
        } catch (IOException | RuntimeException e) {
            response.close();
            throw e;
        }
    }

    /** A wrapper of the application can return another body under the same headers. */
    private static long declaredBytes(ClientHttpResponse response) {
        boolean isAsReceived = response instanceof BufferedCallResponse
                || response.getClass().getName().equals("org.springframework.http.client.SimpleClientHttpResponse");
        return isAsReceived && !Headers.contains(response.getHeaders(), HttpHeaders.CONTENT_ENCODING)
                ? response.getHeaders().getContentLength()
                : -1;
    }

    /** A buffering client returns its body to each reader, such as an error handler and then the converter. */
    private static boolean isRepeatable(ClientHttpResponse response, InputStream consumed) {
        try {
            return response.getBody() instanceof ByteArrayInputStream again && !again.equals(consumed);
        } catch (IOException | IllegalStateException notRepeatable) {
            return false;
        }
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
