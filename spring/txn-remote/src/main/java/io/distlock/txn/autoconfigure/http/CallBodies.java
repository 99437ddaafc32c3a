package io.distlock.txn.autoconfigure.http;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;

/**
 * Reads the response body of a call before its vote counts. The caller then sees a failure exactly if the branch is discarded, so neither
 * a retry commits twice nor an ignored body hides a rollback.
 */
public final class CallBodies {

    private static final int CHUNK_BYTES = 8192;
    private static final int OK = 200;
    private static final int NO_CONTENT = 204;
    private static final int REDIRECTION = 300;

    private CallBodies() {}

    /** Whether the body of a response tells the caller if the call has succeeded. An error status does that by itself. */
    public static boolean matters(String method, int status) {
        return status >= OK && status < REDIRECTION && status != NO_CONTENT && !method.equals("HEAD");
    }

    /** Reads until the transaction's deadline, because a read timeout does not end a body that keeps arriving slowly. */
    public static byte[] read(InputStream body, BranchCall call) throws IOException {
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

    /**
     * Fails if a body is shorter than its {@code Content-Length}, which {@code HttpURLConnection} does not check.
     *
     * @param declaredBytes negative if the length is unknown, or is that of a compressed body
     */
    public static void requireComplete(long declaredBytes, byte[] body) throws EOFException {
        if (body.length < declaredBytes) {
            throw new EOFException(
                    "The response body ended after %d of %d bytes".formatted(body.length, declaredBytes));
        }
    }
}
