package io.distlock.kotlin

import io.distlock.devservers.TestTimeout
import io.distlock.lock.DistributedLock
import io.distlock.lock.LockHandle
import io.distlock.lock.LockLostException
import io.distlock.lock.autoconfigure.advice.DistlockTransactionAutoConfiguration
import io.r2dbc.spi.ConnectionFactories
import java.time.Duration
import java.util.concurrent.CompletableFuture
import java.util.concurrent.atomic.AtomicInteger
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Test
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.jdbc.datasource.DriverManagerDataSource
import org.springframework.jdbc.support.JdbcTransactionManager
import org.springframework.r2dbc.connection.R2dbcTransactionManager
import org.springframework.stereotype.Service
import org.springframework.transaction.reactive.TransactionSynchronization
import org.springframework.transaction.reactive.TransactionSynchronizationManager
import org.springframework.transaction.reactive.TransactionalOperator
import org.springframework.transaction.support.TransactionTemplate
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono

/** Several calls for one key in a transaction, and transactions that must not delay a release. */
class EnclosingTransactionTests {
    private val r2dbc = R2dbcTransactionManager(ConnectionFactories.get("r2dbc:h2:mem:///enclosing"))
    private val jdbc = JdbcTransactionManager(DriverManagerDataSource("jdbc:h2:mem:enclosing-jdbc"))
    private val reactive = TransactionalOperator.create(r2dbc)
    private val blocking = TransactionTemplate(jdbc)
    private val application = application(Stock::class.java, Work::class.java)
        .withConfiguration(AutoConfigurations.of(DistlockTransactionAutoConfiguration::class.java))
        .withBean(R2dbcTransactionManager::class.java, { r2dbc })
        .withBean(JdbcTransactionManager::class.java, { jdbc })

    private val active = AtomicInteger()

    /** Continues on another thread, and fails if it overlaps with another sale. */
    private val sale = Mono.fromCallable { check(active.incrementAndGet() == 1) { "overlap" } }
        .then(Mono.delay(Duration.ofMillis(2)))
        .doOnNext { active.decrementAndGet() }

    @Test
    fun concurrentCallsInAReactiveTransactionTakeTurns() = application.test<Stock> { stock ->
        val tokens = reactive.transactional(Flux.range(0, 20).flatMap({ stock.sell(sale) }, 5)).collectList().awaitSingle()

        assertThat(tokens).hasSize(20).containsOnly(tokens.first())
        awaitFree()
    }

    @Test
    fun callThatProcessesAnElementDoesNotWaitForItsFlux() = application.test<Stock> { stock ->
        val tokens = reactive.transactional(stock.lines().concatMap { stock.sell(sale) }).collectList().awaitSingle()

        assertThat(tokens).hasSize(3)
        awaitFree()
    }

    @Test
    fun callsInAThreadBoundTransactionShareOneGrant() = application.test<Stock> { stock ->
        val work = context.getBean(Work::class.java)

        val tokens = blocking.execute {
            buildList {
                addAll(Flux.range(0, 3).concatMap { stock.sell(sale) }.collectList().block()!!)
                addAll(Flux.range(0, 6).flatMap({ stock.sell(sale) }, 3).collectList().block()!!)
                add(stock.sell(sale).then(sale).flatMap { stock.sell(sale) }.block()!!)
                addAll(runBlocking { List(3) { async { work.locked { token().also { sale.awaitSingle() } } } }.awaitAll() })
                add(work.blocking { token() })
            }
        }

        assertThat(tokens).hasSize(14).containsOnly(tokens.first())
        awaitFree()
    }

    @Test
    fun lockThatIsLostAfterTheFunctionPreventsTheCommitOfItsCaller() = application.test<Work> { work ->
        assertThatThrownBy {
            blocking.execute {
                val lost = CompletableFuture<Unit>()
                runBlocking { work.expiring { LockHandle.current().get().onLost { lost.complete(Unit) } } }
                eventually { lost.isDone }
            }
        }.isInstanceOf(LockLostException::class.java)
    }

    @Test
    fun unrelatedTransactionDoesNotKeepTheLockOfACancelledCall() = application.test<Stock> { stock ->
        val working = CompletableFuture<Unit>()
        val call = stock.sell(Mono.never<Long>().doOnSubscribe { working.complete(Unit) }).subscribe()
        eventually { working.isDone }
        val unrelated = reactive.transactional(Mono.never<Long>()).subscribe()

        call.dispose()

        awaitFree()
        unrelated.dispose()
    }

    @Test
    fun failedAfterCommitCallbackDoesNotKeepTheLock() = application.test<Stock> { stock ->
        val failing = TransactionSynchronizationManager.forCurrentTransaction().map { transaction ->
            transaction.registerSynchronization(
                object : TransactionSynchronization {
                    override fun afterCommit(): Mono<Void> = Mono.error(IllegalStateException("callback"))
                },
            )
            0L
        }

        assertThatThrownBy { stock.sell(reactive.transactional(failing)).block(TestTimeout.LIMIT) }
            .isInstanceOf(IllegalStateException::class.java)

        awaitFree()
    }

    @Service
    class Stock {
        @DistributedLock("work")
        fun sell(body: Mono<Long>): Mono<Long> = body.thenReturn(token())

        @DistributedLock("work")
        fun lines(): Flux<Int> = Flux.range(0, 3)
    }
}
