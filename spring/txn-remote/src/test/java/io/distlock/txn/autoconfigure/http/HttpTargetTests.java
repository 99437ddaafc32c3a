package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.simulation.Seeds;
import io.distlock.simulation.check.FormatChecker;
import io.distlock.simulation.check.RandomText;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpTargetTests {

    private static final String ORDER = "/txn/branches/x/2/commit";

    /** What is no address fails the start, and not every call. */
    @Test
    void addressIsTakenAsItIsOrRefused() {
        FormatChecker<String> checker = new FormatChecker<>(
                        url -> url, HttpTargetTests::called, TransactionConfigurationException.class)
                .withManyForms();

        Seeds.first(300).run(simulation -> {
            RandomText random = new RandomText(simulation.random(), ":/.@?#[]%");
            String port = simulation.random().nextBoolean()
                    ? ""
                    : ":" + simulation.random().nextInt(1, 65_536);
            String path = simulation.random().nextBoolean() ? "" : "/" + random.of("az09-", 1, 30);

            checker.check(random, "http://" + random.of("az", 1, 63) + port + path);
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://stock/api", "http://stock/api/", "http://stock/api//"})
    void slashAtTheEndChangesNothing(String url) {
        assertThat(called(url)).isEqualTo("http://stock/api");
    }

    /** The base of the target, after a request to it was made. */
    private static String called(String url) {
        Duration time = Duration.ofSeconds(1);
        URI base = HttpTarget.of(
                        "stock", new HttpBranchProperties.Target(url, time, time, time, null, null, false, true))
                .base();
        URI order = HttpRequest.newBuilder(URI.create(base + ORDER)).build().uri();
        assertThat(order.getRawPath()).isEqualTo(base.getRawPath() + ORDER).doesNotContain("//txn");
        assertThat(order.getPort()).isLessThan(65_536);
        return base.toString();
    }
}
