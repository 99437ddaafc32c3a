package io.distlock.txn.autoconfigure.http.feign;

import feign.Request;
import feign.Response;
import feign.Util;
import feign.codec.DecodeException;
import io.distlock.txn.autoconfigure.http.BranchCall;
import io.distlock.txn.autoconfigure.http.CallBodies;
import java.io.IOException;

/** Buffers the response of a Feign call; {@link CallBodies} has the reason. */
final class CompleteResponses {

    private CompleteResponses() {}

    /**
     * Returns the response with its body in memory.
     *
     * @throws DecodeException if the body is incomplete, as from Spring's decoder; Feign would retry after an {@link IOException}
     */
    static Response read(Request request, Response response, BranchCall call) {
        if (response.body() == null) {
            return response;
        }
        try (response) {
            byte[] body = CallBodies.read(response.body().asInputStream(), call);
            if (CallBodies.matters(request.httpMethod().name(), response.status())) {
                CallBodies.requireComplete(declaredBytes(response), body);
            }
            return response.toBuilder().body(body).build();
        } catch (IOException e) {
            throw new DecodeException(response.status(), "Reading the response failed: " + e, request, e);
        }
    }

    /** Asks the body, because a wrapping client can replace it and keep the headers. */
    private static long declaredBytes(Response response) {
        Integer length = response.body().length();
        return length == null || response.headers().containsKey(Util.CONTENT_ENCODING) ? -1 : length;
    }
}
