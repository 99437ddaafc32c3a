package io.distlock.txn.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.txn.BranchId;
import io.distlock.txn.engine.FakeParticipant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Shutdown waits while branches are listed, and gives up when the listing fails. */
class StillPreparedTests {

    private final Services services = new Services();
    private final FakeParticipant bonus = new FakeParticipant("bonus");
    private final RemoteBranches inventory = services.service("inventory", services.calls(services.stock, bonus), 1);

    @AfterEach
    void close() {
        services.close();
    }

    @Test
    void failingParticipantIsReportedOnlyAfterTheBranchesOfOthersHaveEnded() {
        services.call(services.begin(), "inventory", inventory, work -> {
            work.enlist("stock");
            work.enlist("bonus");
        });
        bonus.beforeScan(() -> {
            throw new IllegalStateException("No connection is available");
        });

        List<BranchId> prepared = Services.await(inventory.stillPrepared());
        assertThat(prepared).extracting(BranchId::participant).containsExactly("stock");

        prepared.forEach(services.stock::commit);
        assertThatThrownBy(() -> Services.await(inventory.stillPrepared()))
                .hasRootCauseMessage("No connection is available");
    }
}
