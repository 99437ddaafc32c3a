package io.distlock.lock.engine;

import static io.distlock.lock.engine.EngineFixture.REQUEST;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distlock.lock.LockHandle;
import io.distlock.lock.LockMode;
import io.distlock.lock.LockRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BusyReasonTests {

    private final EngineFixture fixture = new EngineFixture();

    @ParameterizedTest
    @CsvSource({"PT0S", "PT1S"})
    void otherProcess(Duration wait) {
        fixture.acquire(fixture.otherEngine(), REQUEST);

        assertBusy(REQUEST, wait, "another process holds it");
    }

    @ParameterizedTest
    @CsvSource({"PT0S", "PT1S"})
    void minimumHoldTimeOfThisProcess(Duration wait) {
        LockRequest job = REQUEST.withMinHoldTime(Duration.ofMinutes(1));
        fixture.acquire(job).release();

        assertBusy(job, wait, "minHoldTime of an earlier call");
    }

    @ParameterizedTest
    @CsvSource({"READ, WRITE, PT0S, a reader", "READ, WRITE, PT1S, a reader", "WRITE, READ, PT1S, a writer"})
    void otherModeInThisProcess(LockMode held, LockMode wanted, Duration wait, String reason) {
        fixture.acquire(REQUEST.withMode(held));

        assertBusy(REQUEST.withMode(wanted), wait, reason);
    }

    @Test
    void acquisitionInProgress() {
        fixture.store.toAcquire = ScriptedLockStore.Answer.LATE;
        CompletableFuture<LockHandle> first = fixture.ask(REQUEST);

        assertBusy(REQUEST, Duration.ZERO, "this process is still acquiring it");
        first.cancel(false);
    }

    @Test
    void unnamedHolderIsNotMistakenForTheCaller() {
        String name = Thread.currentThread().getName();
        Thread.currentThread().setName("");
        try {
            fixture.acquire(REQUEST);

            assertBusy(REQUEST, Duration.ZERO, "an unnamed thread of this process holds it");
        } finally {
            Thread.currentThread().setName(name);
        }
    }

    private void assertBusy(LockRequest request, Duration wait, String reason) {
        CompletableFuture<LockHandle> call = fixture.ask(request.withWaitTime(wait));
        fixture.pass(wait);
        assertThatThrownBy(() -> call.getNow(null)).hasMessageContaining(reason);
    }
}
