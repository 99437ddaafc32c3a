package io.distlock.lock.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LuaScriptTests {

    @Test
    void offerLastsOneSecondByDefault() {
        assertThat(LuaScript.ACQUIRE.withOffer(LuaScript.OFFER)).isSameAs(LuaScript.ACQUIRE);
        assertThat(LuaScript.ACQUIRE.text()).containsOnlyOnce("local OFFER_MS = 1000\n");
    }

    @Test
    void otherOfferChangesTheTextAndTheDigest() {
        LuaScript changed = LuaScript.ACQUIRE.withOffer(Duration.ofMinutes(1));

        assertThat(changed.text()).containsOnlyOnce("local OFFER_MS = 60000\n");
        assertThat(changed.sha()).isNotEqualTo(LuaScript.ACQUIRE.sha());
    }
}
