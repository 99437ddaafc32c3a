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
    private static final int NO_CONTENT = 204;
    private static final int NOT_MODIFIED = 304;

    private CallBodies() {}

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
    public static void requireComplete(String method, int status, long declaredBytes, byte[] body) throws EOFException {
        boolean hasBody = !method.equals("HEAD") && status != NO_CONTENT && status != NOT_MODIFIED;
        if (hasBody && body.length < declaredBytes) {
            throw new EOFException(
                    "The response body ended after %d of %d bytes".formatted(body.length, declaredBytes));
        }
    }
}
