package io.distlock.kotlin

import io.distlock.lock.DistributedLock
import io.distlock.lock.LockMode
import io.distlock.lock.OnBusy
import io.distlock.txn.DistributedTransaction
import io.distlock.txn.tcc.Cancel
import io.distlock.txn.tcc.Confirm
import io.distlock.txn.tcc.TccParticipant
import io.distlock.txn.tcc.Try
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flowOf
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.stereotype.Service

class StartupTests {
    @Test
    fun continuationIsNoKeyVariable() = assertRefused<ContinuationKey>("#a1")

    @Test
    fun skipNeedsANullableResult() = assertRefused<SkippedText>("is not nullable")

    @Test
    fun fallbackMustReturnTheResultType() = assertRefused<WrongFallback>("busy() returns java.lang.Integer")

    @Test
    fun optimisticModeIsRefused() = assertRefused<Optimistic>("OPTIMISTIC, but it is a suspend function")

    @Test
    fun resultThatOutlivesTheFunctionIsRefused() = assertRefused<Deferring>("would continue after the lock is released")

    @Test
    fun dataClassWithACollectionIsNoKey() = assertRefused<BasketKey>("\"#basket\" gives")

    @Test
    fun distributedTransactionsAreRefused() {
        assertRefused<SuspendingTransaction>("it is a suspend function, but a transaction is bound to its thread")
        assertRefused<FlowTransaction>("it returns a Flow, but a transaction is bound to its thread")
    }

    @Test
    fun participantsAreRefused() {
        assertRefused<SuspendingConfirm>("confirm is a suspend function, but a transaction is bound to its thread")
    }

    @Test
    fun tryThatReturnsAFlowIsRefused() {
        application(FlowTry::class.java).run {
            assertThat(it.startupFailure).hasStackTraceContaining("reserve does not cover work that runs after the method returns")
        }
    }

    private inline fun <reified T> assertRefused(reason: String) {
        application(T::class.java).run { assertThat(it.startupFailure).hasStackTraceContaining(reason) }
    }

    @Service
    class ContinuationKey {
        @DistributedLock("work", key = "#a1")
        suspend fun run(id: String) {}
    }

    @Service
    class SkippedText {
        @DistributedLock("work", onBusy = OnBusy.SKIP)
        suspend fun run(): String = ""
    }

    @Service
    class WrongFallback {
        @DistributedLock("work", onBusy = OnBusy.FALLBACK, fallbackMethod = "busy")
        suspend fun run(): String = ""

        suspend fun busy(): Int = 0
    }

    @Service
    class Optimistic {
        @DistributedLock("work", mode = LockMode.OPTIMISTIC)
        suspend fun run() {}
    }

    @Service
    class Deferring {
        @DistributedLock("work")
        suspend fun run(): Deferred<Int> = CompletableDeferred()
    }

    data class Basket(val skus: List<String>)

    @Service
    class BasketKey {
        @DistributedLock("work", key = "#basket")
        fun run(basket: Basket) {}
    }

    @Service
    class SuspendingTransaction {
        @DistributedTransaction
        suspend fun run() {}
    }

    @Service
    class FlowTransaction {
        @DistributedTransaction
        fun run(): Flow<Int> = flowOf(1)
    }

    @Service
    @TccParticipant("stock")
    class SuspendingConfirm {
        @Try fun reserve() {}

        @Confirm suspend fun confirm() {}

        @Cancel fun cancel() {}
    }

    @Service
    @TccParticipant("stock")
    class FlowTry {
        @Try fun reserve(): Flow<Int> = flowOf(1)

        @Confirm fun confirm() {}

        @Cancel fun cancel() {}
    }
}
