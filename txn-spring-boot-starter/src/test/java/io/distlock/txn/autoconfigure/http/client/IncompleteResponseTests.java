package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import feign.Feign;
import feign.RequestLine;
import feign.Response;
import io.distlock.txn.autoconfigure.http.BranchCaller;
import io.distlock.txn.autoconfigure.http.client.ClientApplication.Client;
import io.distlock.txn.autoconfigure.http.feign.FeignCapabilities;
import java.io.InputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ApplicationContext;

/** A call whose body fails counts as unanswered whatever its headers say, so a retry cannot commit both attempts. */
class IncompleteResponseTests {

    private static final String UNANSWERED = "Service 'stock' did not respond";

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @ParameterizedTest
    @EnumSource
    void callIsUnansweredIfItsBodyFails(Client client) {
        calling(stock).run(context -> assertUnanswered(context, client.post(context, stock.url() + "/cut")));
    }

    @Test
    void feignCallIsUnansweredIfItsBodyFails() {
        calling(stock)
                .withPropertyValues("distlock.txn.http.targets.stock.read-timeout=200ms")
                .run(context -> assertUnanswered(context, feign(context, Feign.builder())::endless));
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void feignCallWhoseBodyKeepsArrivingEndsAtTheDeadline() {
        Feign.Builder dripping = Feign.builder().client((request, options) -> Response.builder()
                .request(request)
                .status(200)
                .headers(Map.of())
                .body(new Drip(), null)
                .build());

        calling(stock).run(context -> {
            Stock client = feign(context, dripping);

            assertThat(inTransaction(context, ORDER.withTimeout(Duration.ofMillis(500)), client::endless))
                    .isNotNull();
        });
    }

    private static void assertUnanswered(ApplicationContext context, Runnable call) {
        Throwable outcome =
                inTransaction(context, () -> assertThatRuntimeException().isThrownBy(call::run));

        assertThat(outcome).hasStackTraceContaining(UNANSWERED);
    }

    private Stock feign(ApplicationContext context, Feign.Builder builder) {
        return builder.addCapability(FeignCapabilities.of(context.getBean(BranchCaller.class)))
                .target(Stock.class, stock.url());
    }

    interface Stock {

        @RequestLine("POST /endless")
        String endless();
    }

    /** A body without an end. */
    private static final class Drip extends InputStream {

        @Override
        public int read() {
            return 'a';
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            buffer[offset] = (byte) read();
            return 1;
        }
    }
}
