package io.distlock.samples.remotebranch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.List;
import org.junit.jupiter.api.Test;

class SignaturesTests {

    private static final String SECRET = "0123456789abcdef0123456789abcdef";
    private static final String OTHER = "another secret, of at least 32 bytes";
    private static final String HEADER = "Distlock-Outcome";

    /** A test vector of docs/reference/remote-branches.md. The sample has no key with its ID. */
    private static final String VECTOR =
            "v=1;k=2026a;n=EBESExQVFhcYGRobHB0eHw;o=committed;s=vEgpLE3j_DPuUlnWq8GLn72VxiXTWS_10cpzuBiwoPU";

    @Test
    void everySecretVerifiesWhicheverIdTheHeaderNames() throws RefusedException {
        assertThat(outcome(VECTOR, SECRET)).isEqualTo("committed");
        assertThat(outcome(VECTOR, SECRET, OTHER)).isEqualTo("committed");
        assertThat(outcome(VECTOR, OTHER, SECRET)).isEqualTo("committed");
    }

    @Test
    void removedSecretIsRejected() {
        assertThatExceptionOfType(RefusedException.class)
                .isThrownBy(() -> outcome(VECTOR, OTHER))
                .withMessageContaining("wrong signature");
    }

    @Test
    void firstSecretSigns() throws RefusedException {
        String value = new Signatures(List.of(OTHER, SECRET)).write(HEADER, "n=1;o=prepared");

        assertThat(outcome(value, OTHER)).isEqualTo("prepared");
        assertThatExceptionOfType(RefusedException.class).isThrownBy(() -> outcome(value, SECRET));
    }

    private static String outcome(String value, String... secrets) throws RefusedException {
        return new Signatures(List.of(secrets))
                .read(HEADER, List.of(value), 192, "n=[^;]+;o=(?<o>[a-z-]+)", "")
                .group("o");
    }
}
