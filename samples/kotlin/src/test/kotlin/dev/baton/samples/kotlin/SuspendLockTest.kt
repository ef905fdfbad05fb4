package dev.baton.samples.kotlin

import dev.baton.client.BatonClient
import dev.baton.recipes.FencedLease
import dev.baton.recipes.LockLostException
import dev.baton.recipes.lock.LockHandle
import dev.baton.spring.lock.BatonLockAutoConfiguration
import dev.baton.spring.lock.LockTemplate
import dev.baton.spring.annotation.ClusterLock
import dev.baton.spring.annotation.CurrentLease
import dev.baton.spring.annotation.LockNotAcquiredException
import dev.baton.testing.BatonTest
import java.util.concurrent.FutureTask
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.flowOn
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.future.await
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertFalse
import org.junit.jupiter.api.Assertions.assertInstanceOf
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.junit.jupiter.api.Timeout
import org.springframework.context.annotation.AnnotationConfigApplicationContext

open class Payments {
    @ClusterLock(name = "payments", key = "#account", timeout = "60s")
    open suspend fun <T> pay(account: String, work: suspend () -> T): T = work()

    @ClusterLock(name = "payments", keys = ["#from", "#to"], timeout = "60s")
    open suspend fun <T> transfer(from: String, to: String, work: suspend () -> T): T = work()

    @ClusterLock(name = "payments", key = "#account", timeout = "0s")
    open suspend fun tryPay(account: String) = delay(1)

    @ClusterLock(name = "payments", key = "#account", timeout = "60s")
    open fun export(account: String, work: suspend (FencedLease) -> Unit): Flow<Unit> {
        val lease = CurrentLease.get()
        return flow { emit(work(lease)) }.flowOn(Dispatchers.IO)
    }

    @ClusterLock(name = "payments", key = "#account", timeout = "60s")
    open suspend fun statements(account: String): Flow<Boolean> {
        val lease = CurrentLease.get()
        return flow {
            repeat(2) {
                delay(1)
                emit(lease.isHeld)
            }
        }
    }
}

/** Checks `@ClusterLock` on suspend functions. */
@BatonTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(60)
class SuspendLockTest(private val client: BatonClient) {
    private val context = AnnotationConfigApplicationContext().apply {
        beanFactory.registerSingleton("client", client)
        register(BatonLockAutoConfiguration::class.java, Payments::class.java)
        refresh()
    }
    private val payments = context.getBean(Payments::class.java)

    @AfterAll
    fun close() = context.close()

    private suspend fun isLocked(account: String) =
        runCatching { payments.tryPay(account) }.exceptionOrNull().let { it is LockNotAcquiredException && it.isBusy }

    @Test
    fun `the template needs no type arguments, and excludes a suspend function`() = runBlocking {
        val locks = context.getBean(LockTemplate::class.java)
        val token: Long = locks.call("payments", "template") { CurrentLease.fencingToken() }
        val nothing: String? = locks.call("payments") { null }
        locks.run("payments", LockTemplate.keys("one", "other")) { CurrentLease.get().requireHeld() }

        assertTrue(token > 0 && nothing == null)
        assertFalse(payments.pay("template") { onNewThread { locks.tryRun("payments", "template") {} } })
    }

    private fun <T> onNewThread(work: () -> T): T = FutureTask(work).also { Thread(it).start() }.get()

    @Test
    fun `the lock is held until the coroutine completes`() = runBlocking {
        val inside = CompletableDeferred<Unit>()
        val result = CompletableDeferred<String>()
        val payment = async {
            payments.pay("held") {
                inside.complete(Unit)
                result.await()
            }
        }
        inside.await()
        val locked = isLocked("held")
        result.complete("paid")

        assertTrue(locked)
        assertEquals("paid", payment.await())
        assertFalse(isLocked("held"))
    }

    @Test
    fun `the lease follows the coroutine to other threads and into nested calls`() = runBlocking {
        val tokens = payments.pay("token") {
            val first = CurrentLease.fencingToken()
            delay(1)
            listOf(
                first,
                CurrentLease.fencingToken(),
                withContext(Dispatchers.IO) { CurrentLease.fencingToken() },
                payments.pay("token") { CurrentLease.fencingToken() },
            )
        }

        assertEquals(1, tokens.distinct().size)
        assertTrue(runCatching { CurrentLease.get() }.isFailure, "the caller has no lease")
    }

    @Test
    fun `a cancelled coroutine keeps all its locks during its clean-up`() = runBlocking {
        val inside = CompletableDeferred<FencedLease>()
        val cleanedUp = CompletableDeferred<Unit>()
        val payment = launch {
            payments.transfer("cancelled", "other") {
                try {
                    inside.complete(CurrentLease.get())
                    awaitCancellation()
                } finally {
                    withContext(NonCancellable) { cleanedUp.await() }
                }
            }
        }
        val lease = inside.await()

        payment.cancelAndJoin()
        val held = lease.isHeld && isLocked("cancelled") && isLocked("other")
        cleanedUp.complete(Unit)

        assertTrue(held)
        assertEquals("next", payments.pay("cancelled") { "next" })
    }

    @Test
    fun `a cancelled flow keeps the lock during its clean-up`() = runBlocking {
        val inside = CompletableDeferred<FencedLease>()
        val cleanedUp = CompletableDeferred<Unit>()
        val export = launch {
            payments.export("flow") { lease ->
                try {
                    inside.complete(lease)
                    awaitCancellation()
                } finally {
                    withContext(NonCancellable) { cleanedUp.await() }
                }
            }.toList()
        }
        val lease = inside.await()

        export.cancelAndJoin()
        val locked = isLocked("flow") && lease.isHeld
        cleanedUp.complete(Unit)

        assertTrue(locked)
        assertEquals(listOf(Unit), payments.export("flow") {}.toList())
    }

    @Test
    fun `the loss of the lock cancels the coroutine`() = runBlocking {
        var stopped = false
        val outcome = runCatching {
            payments.pay("lost") {
                try {
                    client.deleteAsync((CurrentLease.get() as LockHandle).participantPath()).await()
                    awaitCancellation()
                } finally {
                    stopped = true
                }
            }
        }

        assertInstanceOf(LockLostException::class.java, outcome.exceptionOrNull())
        assertTrue(stopped)
    }

    @Test
    fun `an undeclared flow is rejected`() = runBlocking {
        val outcome = runCatching { payments.pay("undeclared") { flow { emit(1) } } }

        assertTrue("Declare the return type" in outcome.exceptionOrNull()?.message.orEmpty())
        assertFalse(isLocked("undeclared"))
    }

    @Test
    fun `null, exceptions and flows reach the caller`() = runBlocking {
        assertEquals(null, payments.pay<String?>("results") { null })
        assertEquals("declined", runCatching { payments.pay("results") { error("declined") } }.exceptionOrNull()?.message)
        assertEquals(listOf(true, true), payments.statements("results").toList())
    }
}
