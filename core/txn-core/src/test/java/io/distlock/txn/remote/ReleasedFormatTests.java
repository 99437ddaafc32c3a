package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.StoredRecords;
import io.distlock.txn.engine.FakeParticipant;
import io.distlock.txn.engine.StoreCheck;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The store fingerprints of a released version. Decisions and prepared branches keep them in branch numbers, and an instance acknowledges
 * COMMIT only for a fingerprint that it recognizes.
 */
class ReleasedFormatTests {

    private static final String POSTGRES = "stock:dataSource@7587654321098765432/stock";
    private static final String MYSQL = "stock:archive@bücher";
    private static final String ROUTED = "routed:default,north,south";
    private static final Stores STORES = new Stores(List.of(POSTGRES, MYSQL, ROUTED));

    private static final String FIRST_LEVEL = "2.0471193";
    private static final String SECOND_LEVEL = "12.0471193.34.8800412";
    private static final String THIRD_LEVEL_CALL = "2.0471193.2.8800412.1";

    private final Services services = new Services();
    private final Map<String, String> released =
            StoredRecords.released(1, "store-fingerprints", this::write).texts();

    @AfterEach
    void close() {
        services.close();
    }

    @Test
    void branchNumbersAreTheSame() {
        assertThat(write().texts()).isEqualTo(released);
    }

    @Test
    void releasedNumbersAreReadWhole() {
        assertThat(BranchNumber.withoutStores(released.get("first-level"))).isEqualTo(FIRST_LEVEL);
        assertThat(BranchNumber.withoutStores(released.get("second-level"))).isEqualTo(SECOND_LEVEL);
        assertThat(StoreCheck.callOf(released.get("store-check"))).contains(THIRD_LEVEL_CALL);
    }

    @Test
    void releasedFingerprintIsRecognizedOnlyWithAllItsStores() {
        Stores extended = new Stores(List.of("#1", ROUTED, MYSQL, POSTGRES));
        Stores reduced = new Stores(List.of(POSTGRES, MYSQL));

        for (String number : List.of("first-level", "second-level", "store-check")) {
            String fingerprint = BranchNumber.storesIn(released.get(number)).orElseThrow();

            assertThat(STORES.include(fingerprint)).as(number).isTrue();
            assertThat(extended.include(fingerprint)).as(number).isTrue();
            assertThat(reduced.include(fingerprint)).as(number).isFalse();
        }
    }

    private StoredRecords write() {
        Stores withoutIdentities = Stores.of(
                services.calls(new FakeParticipant("stock"), new FakeParticipant("bonus"), services.remote("payment")));
        return StoredRecords.of(new TreeMap<>(Map.of(
                "first-level", BranchNumber.withStores(FIRST_LEVEL, STORES.fingerprint()),
                "second-level", BranchNumber.withStores(SECOND_LEVEL, STORES.fingerprint()),
                "store-check", BranchNumber.storeCheck(THIRD_LEVEL_CALL, STORES.fingerprint()),
                "without-identities", BranchNumber.withStores(FIRST_LEVEL, withoutIdentities.fingerprint()))));
    }
}
