package io.distlock.txn.tcc.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplayCodecTests {

    record Receipt(int number, Map<String, Object> details) {}

    record Detail(int size) {}

    record Paid(Card card) {}

    static final class Card {

        private final String number;

        Card(String issuer, String account) {
            this.number = issuer + account;
        }

        @JsonValue
        String number() {
            return number;
        }
    }

    private final ReplayCodec codec = new ReplayCodec("place", Receipt.class, 1000);
    private final List<String> parts = new ArrayList<>();

    @JsonFormat(shape = JsonFormat.Shape.OBJECT)
    enum Tier {
        GOLD;

        public int getDiscount() {
            return 10;
        }
    }

    record Customer(Tier tier) {}

    @Test
    void resultThatCannotBeReadNamesTheType() {
        ReplayCodec codec = new ReplayCodec("join", Customer.class, 1000);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> codec.encode(new Customer(Tier.GOLD), part -> {}, part -> {}))
                .withMessageContaining(Tier.class.getName());
    }

    @Test
    void changedValueIsReportedWithoutTheKeysOfMaps() {
        var unused = codec.encode(new Receipt(1, Map.of("secret", new Detail(1))), parts::add, part -> {});

        assertThat(parts).containsExactly("field 'details'");
    }

    @Test
    void removedFieldIsReported() {
        Object result = codec.decode("{\"version\":1,\"arguments\":[{\"number\":1,\"code\":\"x\"}]}", parts::add);

        assertThat(result).isInstanceOf(Receipt.class);
        assertThat(parts).containsExactly("field 'code'");
    }

    @Test
    void valueWithoutACreatorIsNotQuoted() {
        ReplayCodec payments = new ReplayCodec("pay", Paid.class, 1000);

        assertThatIllegalArgumentException()
                .isThrownBy(() -> payments.encode(new Paid(new Card("secret", "1")), parts::add, part -> {}))
                .withMessageContaining("Card")
                .withMessageNotContaining("secret");
    }

    @Test
    void unreadableResultIsNotQuoted() {
        assertThatIllegalStateException()
                .isThrownBy(() -> codec.decode("{\"version\":1,\"arguments\":[{\"number\":\"secret\"}]}", parts::add))
                .withMessageContaining("has committed")
                .withMessageNotContaining("secret")
                .withNoCause();
    }
}
