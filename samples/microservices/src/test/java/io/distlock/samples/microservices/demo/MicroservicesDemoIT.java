package io.distlock.samples.microservices.demo;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Runs the demo unchanged. The columns are orders, stock, balance and prepared transactions. */
@Tag("crash")
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
class MicroservicesDemoIT {

    @Test
    void commitsRollsBackAndRecovers(CapturedOutput console) throws Exception {
        MicroservicesDemo.main(new String[0]);

        assertThat(console.getOut())
                .doesNotContain("BootstrapMetadata")
                .containsPattern("Commit: .* HTTP 200 +1 +8 +70 +0")
                .containsPattern("Rollback: .* HTTP 409 +1 +8 +70 +0")
                .containsPattern("Crash: .* no response +2 +8 +70 +2")
                .containsPattern("Recovery +2 +7 +55 +0")
                .containsPattern("Retry: .* HTTP 200 +2 +7 +55 +0")
                .containsPattern("Commit: .* by card, HTTP 200 +3 +6 +55 +0")
                .containsPattern("Rollback: .* stock, HTTP 409 +3 +6 +55 +0")
                .contains("charged 150 and refunded 135")
                .contains("events [{\"orderId\":4,\"paymentId\":\"payment-1\"}].");
    }
}
