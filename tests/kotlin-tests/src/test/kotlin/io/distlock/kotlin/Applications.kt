package io.distlock.kotlin

import io.distlock.devservers.TestTimeout
import io.distlock.lock.LockContext
import io.distlock.lock.LockManager
import io.distlock.lock.LockRequest
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration
import io.distlock.txn.autoconfigure.tcc.DistributedTransactionTccAutoConfiguration
import java.time.Duration
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeout
import org.assertj.core.api.Assertions.assertThat
import org.awaitility.Awaitility
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.context.ApplicationContext

/** Both starters, without servers. */
fun application(vararg beans: Class<*>): ApplicationContextRunner =
    ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                AopAutoConfiguration::class.java,
                DistlockAutoConfiguration::class.java,
                DistlockAdviceAutoConfiguration::class.java,
                DistributedTransactionAutoConfiguration::class.java,
                DistributedTransactionAdviceAutoConfiguration::class.java,
                DistributedTransactionTccAutoConfiguration::class.java,
            ),
        )
        .withPropertyValues(
            "distlock.store=memory",
            "distlock.wait-time=${TestTimeout.SECONDS}s",
            "distlock.txn.log.type=memory",
            "distlock.txn.log.memory.allowed=true",
        )
        .withUserConfiguration(*beans)

/** Runs a test in a coroutine, on a single thread. */
inline fun <reified T : Any> ApplicationContextRunner.test(crossinline body: suspend Scenario.(T) -> Unit) {
    run { context ->
        runBlocking {
            withTimeout(TestTimeout.LIMIT.toMillis()) { Scenario(this, context).body(context.getBean(T::class.java)) }
        }
        assertThat(LockContext.current().handles()).describedAs("locks left on the thread").isEmpty()
    }
}

class Scenario(scope: CoroutineScope, val context: ApplicationContext) : CoroutineScope by scope {
    val locks: LockManager = context.getBean(LockManager::class.java)

    fun isFree(name: String = "work"): Boolean =
        locks.tryAcquire(LockRequest.of(name).withWaitTime(Duration.ZERO)).map { it.close() }.isPresent

    /** Waits without blocking the test's thread, on which other coroutines may have work left. */
    suspend fun awaitFree(name: String = "work") =
        withContext(Dispatchers.IO) { eventually { isFree(name) } }

    fun hold(name: String = "work") = locks.acquire(LockRequest.of(name))
}

fun eventually(condition: () -> Boolean) =
    Awaitility.await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(10)).atMost(TestTimeout.LIMIT).until(condition)
