package io.distlock.behavior;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NormalizerTests {

    @Test
    void identifiersAddressesAndTimesAreReplaced() {
        assertThat(
                        Normalizer.text(
                                "127.0.0.1:8080/00000000000000a1-00000000000000b2-1f/2.0471193 at 2026-11-01T10:00:00.5Z took 12 ms"))
                .isEqualTo("<address>/<transaction>/<branch> at <time> took <duration>");
    }

    @Test
    void buildsAreEqualWithAndWithoutGit() {
        assertThat(Normalizer.text(
                        "distlock.build.info GAUGE [commit=6f81c81d33d19e760baf355142ad59c91478cf42, version=0.2.0]"))
                .isEqualTo(Normalizer.text("distlock.build.info GAUGE [commit=unknown, version=0.1.0-SNAPSHOT]"));
    }

    @Test
    void resultsAreKept() {
        String result = "409 {id=401, amount=5.25, state=CONFIRMED} count 12";

        assertThat(Normalizer.text(result)).isEqualTo(result);
    }

    @Test
    void statementLosesOnlyItsValues() {
        assertThat(Normalizer.statement("UPDATE t1 SET a = 'it''s', b = $1, c = 0x1f WHERE d = -7 AND e = 'x'"))
                .isEqualTo("UPDATE t1 SET a = ?, b = ?, c = ? WHERE d = ? AND e = ?");
    }

    @Test
    void shapeHasNamesAndTypesButNoValues() {
        assertThat(Normalizer.shape("{\"locks\": [{\"age\": 1}, {\"age\": 2}, {\"age\": \"3s\"}]}"))
                .containsExactly(
                        "$ OBJECT",
                        "$.locks ARRAY",
                        "$.locks[] OBJECT",
                        "$.locks[].age NUMBER",
                        "$.locks[].age STRING");
    }

    @Test
    void loggerOfAProblemIsSeparateFromItsText() {
        String problem = "WARN a.Logger: Cause: text [distlock:feature.some-problem]";
        String outage = "WARN a.Logger: Redis is unavailable";

        assertThat(Normalizer.warning(problem)).isEqualTo("WARN Cause: text [distlock:feature.some-problem]");
        assertThat(Normalizer.problemLoggers(problem)).containsExactly("a.Logger");
        assertThat(Normalizer.warning(outage)).isEqualTo(outage);
        assertThat(Normalizer.problemLoggers(outage)).isEmpty();
    }

    @Test
    void problemIsFoundByItsTag() {
        assertThat(Normalizer.problems("WARN any: Text [distlock:feature.some-problem]"))
                .containsExactly("feature.some-problem");
    }
}
