package io.distlock.txn.autoconfigure.http.servlet;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distlock.diagnostics.catalog.CallProblem;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class BlockingRequestTests {

    @Test
    void asynchronousProcessingIsRejected() {
        MockHttpServletRequest original = new MockHttpServletRequest();
        original.setAsyncSupported(true);
        BlockingRequest request = new BlockingRequest(original);

        assertThatIllegalStateException()
                .isThrownBy(request::startAsync)
                .withMessageContaining(CallProblem.ASYNCHRONOUS_HANDLER.tag());
        assertThatIllegalStateException()
                .isThrownBy(() -> request.startAsync(request, new MockHttpServletResponse()))
                .withMessageContaining(CallProblem.ASYNCHRONOUS_HANDLER.tag());
    }
}
