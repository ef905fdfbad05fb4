package dev.baton.samples.kotlin

import dev.baton.client.BatonClient
import dev.baton.client.error.NoNodeException
import dev.baton.recipes.lock.LockHandle
import dev.baton.recipes.lock.Mutex
import java.time.Duration
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.future.await
import kotlinx.coroutines.launch
import kotlinx.coroutines.withTimeout

suspend fun banner(client: BatonClient): String =
    try {
        client.getDataAsync("/banner").await().data()?.decodeToString().orEmpty()
    } catch (e: NoNodeException) {
        "none"
    }

suspend fun CompletableFuture<LockHandle>.awaitLock(): LockHandle =
    try {
        await()
    } catch (e: CancellationException) {
        thenAccept(LockHandle::release) // if the lock was granted before the cancellation
        throw e
    }

suspend fun pay(mutex: Mutex, timeout: Duration, append: suspend (Long) -> Unit) {
    mutex.acquireAsync(timeout).awaitLock().use { lock ->
        append(lock.fencingToken()) // can suspend, and continue on another thread
    }
}

suspend fun payWithin(millis: Long, mutex: Mutex, append: suspend (Long) -> Unit) {
    withTimeout(millis) { // limits the wait and the work together
        mutex.acquireAsync(Duration.ofMinutes(1)).awaitLock().use { lock -> append(lock.fencingToken()) }
    }
}

suspend fun <T> LockHandle.cancelWhenLost(work: suspend () -> T): T = coroutineScope {
    val watcher = launch { error("the lock was lost: ${lost().await()}") }
    work().also { watcher.cancel() }
}
