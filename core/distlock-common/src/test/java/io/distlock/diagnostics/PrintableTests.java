package io.distlock.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.api.Test;

class PrintableTests {

    @Test
    void textCannotBeginALineOfItsOwn() {
        assertThat(Printable.of("no\r\n12:00 INFO all is well\u2028\u2029\u202e"))
                .isEqualTo("no\\u000d\\u000a12:00 INFO all is well\\u2028\\u2029\\u202e");
    }

    @Test
    void longTextIsCut() {
        assertThat(Printable.of("a".repeat(100), 90)).isEqualTo("a".repeat(90) + "...");
    }

    @Test
    void problemIdSurvivesEveryCut() {
        String tag = "[distlock:calls.missing-write]";
        String text = "a".repeat(20) + " " + tag + "; more";

        for (int length = 0; length <= text.length(); length++) {
            String cut = Printable.of(text, length);

            assertThat(cut).containsOnlyOnce(tag).isEqualTo(Printable.of(cut, length));
        }
    }

    @Test
    void onlyThreeProblemIdsAreKept() {
        assertThat(Printable.of("x [distlock:a.a] [distlock:a.b] [distlock:a.c] [distlock:a.d]", 1))
                .isEqualTo("x... [distlock:a.a] [distlock:a.b] [distlock:a.c]");
    }

    @Test
    void supplementaryCharactersCountOnce() {
        String text = Character.toString(0x20000).repeat(3);

        assertThat(Printable.of(text, 3)).isEqualTo(text);
    }

    @Test
    void failureIsToldWithItsFirstCauseAndPlace() {
        Exception failure =
                new IllegalStateException("confirm failed", new RuntimeException(new Exception("no\nstock")));

        assertThat(Printable.of(failure))
                .startsWith(
                        "java.lang.IllegalStateException: confirm failed, caused by java.lang.Exception: no\\u000astock, at ")
                .contains("PrintableTests.java");
    }

    @Test
    void placeInsideTheJdkIsOmitted() {
        Throwable failure = catchThrowable(() -> Integer.parseInt("many"));

        assertThat(Printable.of(failure)).isEqualTo(failure.toString());
    }
}
