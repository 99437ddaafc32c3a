package io.distlock.txn.autoconfigure.http.client;

import static io.distlock.txn.autoconfigure.http.client.ClientApplication.ORDER;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.calling;
import static io.distlock.txn.autoconfigure.http.client.ClientApplication.inTransaction;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.autoconfigure.http.client.ClientApplication.Client;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ServiceWithoutDistlockTests {

    @AutoClose
    private final StubServer stock = StubServer.plain();

    @AutoClose
    private final Warnings warnings = new Warnings();

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    # Plain, and with catch-all handlers
                    404, 200, true, 0
                    500, 200, true, 0
                    200, 200, true, 0
                    # Authentication, which can also be that of a gateway
                    401, 401, true, 1
                    403, 200, true, 1
                    302, 302, true, 1
                    # Without the first probe
                    404, 200, false, 1
                    # A participant behind a gateway that routes only calls, and an unavailable one
                    404, 413, true, 3
                    503, 503, true, 3
                    """)
    void callsAreSentUntilTheyAreKnownToFail(int protocolPaths, int callPath, boolean probe, int sent) {
        stock.respondToProbes(protocolPaths, callPath);

        calling(stock)
                .withPropertyValues(
                        "distlock.txn.http.targets.stock.probe=" + probe,
                        "distlock.txn.http.targets.stock.order-timeout=2m")
                .run(context -> {
                    Runnable call = Client.REST_CLIENT.post(context, stock.url() + "/take");
                    for (int i = 0; i < 3; i++) {
                        assertThat(inTransaction(context, call))
                                .hasMessageContaining(
                                        i < sent ? "changes of this call remain" : "POST /take was not sent");
                    }
                });

        assertThat(stock.requests("/take")).hasSize(sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"distlock.strict=true", "distlock.strict=false", "distlock.txn.http.services=stock"})
    void probePrecedesTheFirstCallAndItsRejectionNamesTheSetting(String setting) {
        stock.respondToProbes(404, 200);

        calling(stock)
                .withPropertyValues(setting, "distlock.txn.http.targets.stock.order-timeout=2m")
                .run(context -> assertThat(
                                inTransaction(context, Client.REST_CLIENT.post(context, stock.url() + "/take")))
                        .hasMessageContainingAll(
                                CallProblem.SERVICE_WITHOUT_DISTLOCK.tag(),
                                "distlock.txn.http.targets.stock.probe=false"));

        assertThat(stock.requests("/take")).isEmpty();
        assertThat(warnings.text()).contains("distlock.txn.http.targets.stock.probe=false");
    }

    @Test
    void optionalCallIsNotSentEither() {
        stock.respondToProbes(404, 200);

        calling(stock).run(context -> {
            Runnable call = Client.REST_CLIENT.post(context, stock.url() + "/take");

            assertThat(inTransaction(context, ORDER.withRollbackOnBranchFailure(false), () -> assertThat(
                                    catchThrowable(call::run))
                            .hasMessageContaining(CallProblem.SERVICE_WITHOUT_DISTLOCK.tag())))
                    .isNull();
        });

        assertThat(stock.requests("/take")).isEmpty();
    }

    @Test
    void independentServiceCanShareTheGatewayOfAParticipant() {
        String ids = stock.url() + "/ids";

        calling(stock)
                .withPropertyValues("distlock.txn.independent-services=IDS", "distlock.txn.http.targets.ids.url=" + ids)
                .run(context -> assertThat(inTransaction(context, Client.WEB_CLIENT.post(context, ids)))
                        .isNull());

        assertThat(stock.requests("/ids")).hasSize(1).noneMatch(StubServer.Received::hasTransaction);
        assertThat(warnings.text()).doesNotContain("does not undo");
    }

    @ParameterizedTest
    @CsvSource({"/ids, /payment, /ids/next", "/ids, '', /ids/next", "'', /payment, /next", "'', '', "})
    void independentGroupDoesNotHideAnotherOneAtItsGateway(String ids, String payment, @Nullable String quietPath) {
        try (StubServer gateway = StubServer.plain()) {
            calling(stock)
                    .withPropertyValues(
                            "distlock.txn.independent-services=ids",
                            "spring.http.serviceclient.ids.base-url=" + gateway.url() + ids,
                            "spring.http.serviceclient.payment.base-url=" + gateway.url() + payment)
                    .run(context -> {
                        if (quietPath != null) {
                            assertThat(inTransaction(
                                            context, Client.REST_CLIENT.post(context, gateway.url() + quietPath)))
                                    .isNull();
                            assertThat(warnings.text()).doesNotContain("does not undo");
                        }
                        assertThat(inTransaction(
                                        context, Client.REST_CLIENT.post(context, gateway.url() + "/payment/charge")))
                                .hasMessageContaining(CallProblem.UNLISTED_ADDRESS.tag());
                    });
        }
    }

    @Test
    void participantCannotBeIndependent() {
        calling(stock)
                .withPropertyValues("distlock.txn.http.services=stock", "distlock.txn.independent-services=Stock")
                .run(context -> assertThat(context).getFailure().hasMessageContaining("'stock' is listed both"));
    }
}
