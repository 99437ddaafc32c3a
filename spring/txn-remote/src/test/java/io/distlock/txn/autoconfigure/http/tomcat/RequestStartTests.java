package io.distlock.txn.autoconfigure.http.tomcat;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class RequestStartTests {

    private static final String HEAD = "PUT /stock HTTP/1.1\r\nX-Name: other\r\nNames: other\r\nname:\t value \r\n";

    @Test
    void findsAHeaderOnceItsLineIsCompleteAndIgnoresTheBody() {
        byte[] request = (HEAD + "\r\nName: body\r\n").getBytes(StandardCharsets.US_ASCII);

        for (int length = 0; length <= request.length; length++) {
            ByteBuffer received = ByteBuffer.wrap(request, 0, length);

            assertThat(RequestStart.of(received).header("Name"))
                    .isEqualTo(length < HEAD.length() ? List.of() : List.of("value"));
            assertThat(received.remaining()).isEqualTo(length);
        }
    }

    @Test
    void arbitraryTextAfterAHeaderDoesNotChangeIt() {
        List<String> pieces = List.of("\r", "\n", "\r\n", "Name", "Name:", ":", " ", "ÿ", "\0");
        Random random = new Random(1);

        for (int i = 0; i < 2000; i++) {
            String rest =
                    random.ints(12, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());

            assertThat(new RequestStart(HEAD + rest).header("Name"))
                    .startsWith("value")
                    .noneMatch(value -> value.contains("\r\n"));
        }
    }
}
