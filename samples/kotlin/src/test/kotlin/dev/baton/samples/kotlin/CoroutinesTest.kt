package dev.baton.samples.kotlin

import dev.baton.client.BatonClient
import dev.baton.recipes.LockState
import dev.baton.recipes.lock.LockHandle
import dev.baton.recipes.lock.LockTimeoutException
import dev.baton.recipes.lock.Mutex
import dev.baton.testing.BatonTest
import java.time.Duration
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineStart.UNDISPATCHED
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.TimeoutCancellationException
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.future.await
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.yield
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows

/** Runs the examples from the Kotlin guide, and checks what the guide says about them. */
@BatonTest
@Timeout(180)
class CoroutinesTest {
    private val limit = Duration.ofSeconds(60)

    private fun assertFree(mutex: Mutex) = mutex.acquire(limit).release()

    @Test
    fun awaitReturnsTheResultOrThrowsTheExceptionOfBaton(client: BatonClient) = runBlocking {
        assertEquals("none", banner(client))
        client.createAsync("/banner", "open".encodeToByteArray()).await()
        assertEquals("open", banner(client))
    }

    @Test
    fun coroutinesExcludeEachOther(client: BatonClient) {
        var count = 0
        runBlocking(Dispatchers.Default) {
            repeat(20) {
                launch {
                    pay(Mutex.on(client, "/exclusive"), limit) {
                        val before = count
                        client.syncAsync("/").await()
                        count = before + 1
                    }
                }
            }
        }
        assertEquals(20, count)
    }

    @Test
    fun aCancellationEndsTheWait(client: BatonClient) = runBlocking {
        val mutex = Mutex.on(client, "/waiting")
        mutex.acquire(limit).use {
            val acquisition = mutex.acquireAsync(limit)
            launch(start = UNDISPATCHED) { acquisition.awaitLock() }.cancelAndJoin()
            assertTrue(acquisition.isCancelled)
        }
        assertFree(mutex)
    }

    @Test
    fun awaitLosesALockThatWasGrantedBeforeTheCancellation(client: BatonClient) {
        assertEquals(LockState.HELD, cancelAfterTheGrant(Mutex.on(client, "/dropped")) { it.await() }.state())
    }

    @Test
    fun awaitLockReleasesIt(client: BatonClient) {
        assertEquals(LockState.RELEASED, cancelAfterTheGrant(Mutex.on(client, "/kept")) { it.awaitLock() }.state())
    }

    /** Cancels the coroutine after the lock is granted but before it can resume, by keeping its only thread busy. */
    private fun cancelAfterTheGrant(mutex: Mutex, wait: suspend (CompletableFuture<LockHandle>) -> LockHandle) =
        runBlocking {
            val holder = mutex.acquire(limit)
            val acquisition = mutex.acquireAsync(limit)
            val coroutine = launch(start = UNDISPATCHED) { wait(acquisition).use { error("it was cancelled") } }
            holder.release()
            val granted = acquisition.get()
            coroutine.cancelAndJoin()
            granted
        }

    @Test
    fun aCancellationOfTheWorkReleasesTheLock(client: BatonClient) = runBlocking {
        val mutex = Mutex.on(client, "/working")
        val works = CompletableDeferred<Long>()
        val coroutine = launch {
            pay(mutex, limit) { token ->
                works.complete(token)
                awaitCancellation()
            }
        }
        assertTrue(works.await() > 0)
        coroutine.cancelAndJoin()
        assertFree(mutex)
    }

    @Test
    fun eachTimeoutHasItsException(client: BatonClient) {
        val mutex = Mutex.on(client, "/late")
        mutex.acquire(limit).use {
            assertThrows<LockTimeoutException> { runBlocking { pay(mutex, Duration.ofMillis(50)) {} } }
            assertThrows<TimeoutCancellationException> { runBlocking { payWithin(50, mutex) {} } }
        }
        assertThrows<TimeoutCancellationException> { runBlocking { payWithin(200, mutex) { awaitCancellation() } } }
        assertFree(mutex)
    }

    @Test
    fun theLossOfTheLockCancelsTheWork(client: BatonClient) {
        Mutex.on(client, "/lost").acquire(limit).use { lock ->
            runBlocking { repeat(2) { lock.cancelWhenLost { yield() } } }
            val error = assertThrows<IllegalStateException> {
                runBlocking {
                    lock.cancelWhenLost {
                        client.deleteAsync(lock.participantPath()).await()
                        awaitCancellation()
                    }
                }
            }
            assertTrue(error.message!!.startsWith("the lock was lost"), error.message)
        }
    }

    @Test
    fun anUnconfinedCoroutineContinuesOnTheCallbackThread(client: BatonClient) = runBlocking {
        val mutex = Mutex.on(client, "/unconfined")
        val holder = mutex.acquire(limit)
        val coroutine = launch(Dispatchers.Unconfined, UNDISPATCHED) {
            pay(mutex, limit) { assertThrows<IllegalStateException> { mutex.acquire(limit) } }
        }
        holder.release()
        coroutine.join()
    }
}
