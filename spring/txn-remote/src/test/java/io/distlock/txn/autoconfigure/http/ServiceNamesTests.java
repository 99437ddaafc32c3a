package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

class ServiceNamesTests {

    private final ServiceNames names = new ServiceNames(
            List.of("IDS"),
            Map.of(),
            TargetInstances.NONE,
            new MockEnvironment()
                    .withProperty("spring.http.serviceclient.ids.base-url", "http://gateway.test/ids")
                    .withProperty("spring.http.serviceclient.ids.default-header.Accept[0]", "text/plain"));

    @ParameterizedTest
    @CsvSource({
        "lb://ids/next, true",
        "http://ids:8080/next, true",
        "https://ids.shop.svc.cluster.local/next, true",
        "http://gateway.test/ids?key=1, true",
        "http://gateway.test/ids2, false",
        "https://ids.example.com/next, false"
    })
    void recognizesIndependentServices(URI uri, boolean independent) {
        assertThat(names.isIndependent(new OutgoingRequest("POST", uri, Optional.empty())))
                .isEqualTo(independent);
    }

    @Test
    void recognizesTheAddressOfAChannel() {
        assertThat(names.isIndependent("dns:///ids:9090")).isTrue();
    }
}
