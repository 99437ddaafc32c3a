package io.distlock.txn.autoconfigure.http.feign;

import feign.Response;
import io.distlock.txn.autoconfigure.http.BranchCall;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;

/** Buffers the response of a call, whose vote must not count if the caller sees its body fail and may retry. */
final class CompleteResponses {

    private static final int CHUNK_BYTES = 8192;

    private CompleteResponses() {}

    /** Returns the response with its body in memory. If the body is incomplete, the call fails, and so does reading the returned body. */
    static Response read(Response response, BranchCall call) {
        if (response.body() == null) {
            return response;
        }
        try (response) {
            return response.toBuilder()
                    .body(readUntilDeadline(response.body().asInputStream(), call))
                    .build();
        } catch (IOException e) {
            call.failed(e);
            return response.toBuilder()
                    .body(new FailedBody(e), response.body().length())
                    .build();
        }
    }

    /** Feign's read timeout limits each read, so it does not end a body that keeps arriving slowly. */
    private static byte[] readUntilDeadline(InputStream body, BranchCall call) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] chunk = new byte[CHUNK_BYTES];
        for (int length = body.read(chunk); length >= 0; length = body.read(chunk)) {
            if (call.isTransactionExpired()) {
                throw new SocketTimeoutException("The response body was not complete at the transaction's deadline");
            }
            bytes.write(chunk, 0, length);
        }
        return bytes.toByteArray();
    }

    /** Throws where the application reads the body, so that Feign reports the failure as it does outside a transaction. */
    private static final class FailedBody extends InputStream {

        private final IOException failure;

        FailedBody(IOException failure) {
            this.failure = failure;
        }

        @Override
        public int read() throws IOException {
            throw failure;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            throw failure;
        }
    }
}
