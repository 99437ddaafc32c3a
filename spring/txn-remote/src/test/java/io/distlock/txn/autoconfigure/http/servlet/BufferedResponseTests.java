package io.distlock.txn.autoconfigure.http.servlet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.distlock.diagnostics.catalog.CallProblem;
import java.io.IOException;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletResponse;

class BufferedResponseTests {

    @Test
    void writerAddsItsCharsetToTheContentType() throws IOException {
        MockHttpServletResponse response = new MockHttpServletResponse();
        BufferedResponse buffered = new BufferedResponse(response, 100);
        buffered.setContentType("text/plain");

        buffered.getWriter().print("é");

        assertThat(response.getContentType()).isEqualTo("text/plain;charset=ISO-8859-1");
    }

    @Test
    void bodyBeyondTheLimitIsRejected() throws IOException {
        OutputStream body = new BufferedResponse(new MockHttpServletResponse(), 100).getOutputStream();
        body.write(new byte[100]);

        assertThatIOException()
                .isThrownBy(() -> body.write(0))
                .withMessageContainingAll(CallProblem.RESPONSE_TOO_LARGE.tag(), "100 bytes");
    }
}
