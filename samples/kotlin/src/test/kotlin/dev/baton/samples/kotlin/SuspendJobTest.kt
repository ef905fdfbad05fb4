package dev.baton.samples.kotlin

import dev.baton.recipes.FencedLease
import dev.baton.recipes.scheduler.JobContext
import dev.baton.recipes.scheduler.JobOutcome
import dev.baton.recipes.scheduler.ScheduledJob
import dev.baton.spring.job.BatonJobAutoConfiguration
import dev.baton.spring.lock.BatonLockAutoConfiguration
import dev.baton.spring.leader.BatonLeaderAutoConfiguration
import dev.baton.spring.annotation.ClusterScheduled
import dev.baton.spring.annotation.CurrentLease
import dev.baton.spring.annotation.LeaderOnly
import dev.baton.spring.autoconfigure.BatonAutoConfiguration
import dev.baton.spring.job.BatonJobRegistry
import dev.baton.testing.BatonTest
import dev.baton.testing.ConnectString
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.emptyFlow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.TestInstance
import org.junit.jupiter.api.Timeout
import org.junit.jupiter.api.assertThrows
import org.springframework.boot.WebApplicationType
import org.springframework.boot.builder.SpringApplicationBuilder
import org.springframework.context.annotation.AnnotationConfigApplicationContext

/** One execution of a suspend function, which the test completes. */
class Execution(val lease: FencedLease, val end: CompletableDeferred<Unit> = CompletableDeferred())

open class Reports {
    open val started = Channel<Execution>(Channel.UNLIMITED)

    // The first scheduled run is ten years away, so the job runs only on request.
    @ClusterScheduled(name = "reports", fixedDelayString = "3650d")
    open suspend fun write(run: JobContext) {
        check(run.isManual)
        execute()
    }

    @LeaderOnly("reports")
    open suspend fun send() = execute()

    @ClusterScheduled(name = "export", fixedDelayString = "3650d")
    open fun export(): Flow<Unit> {
        val lease = CurrentLease.get()
        return flow {
            try {
                started.send(Execution(lease))
                awaitCancellation()
            } finally {
                val cleanUp = Execution(lease)
                withContext(NonCancellable) {
                    started.send(cleanUp)
                    cleanUp.end.await()
                }
            }
        }
    }

    private suspend fun execute() {
        delay(1)
        val execution = Execution(CurrentLease.get())
        started.send(execution)
        execution.end.await()
    }
}

open class DeferredJob {
    @ClusterScheduled(name = "deferred", cron = "@daily")
    open fun work(): Deferred<Unit> = CompletableDeferred()
}

open class SuspendingFlowJob {
    @ClusterScheduled(name = "flow", cron = "@daily")
    open suspend fun work(): Flow<Unit> = emptyFlow()
}

/** Checks `@ClusterScheduled` and `@LeaderOnly` on suspend functions. */
@BatonTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
class SuspendJobTest(@ConnectString servers: String) {
    private val context = SpringApplicationBuilder(
        BatonAutoConfiguration::class.java,
        BatonJobAutoConfiguration::class.java, BatonLockAutoConfiguration::class.java, BatonLeaderAutoConfiguration::class.java,
        Reports::class.java,
    ).web(WebApplicationType.NONE)
        .run("--baton.scope=kotlin", "--baton.connect-string=$servers", "--baton.election.first-result-timeout=10m")
    private val reports = context.getBean(Reports::class.java)

    @AfterAll
    fun close() = context.close()

    @Test
    fun `a run lasts until the coroutine completes and records its failure`() = runBlocking {
        val job = context.getBean(BatonJobRegistry::class.java).get("reports")
        job.runNow()
        val execution = reports.started.receive()
        val whileSuspended = job.history().single().outcome()
        execution.end.completeExceptionally(IllegalStateException("no paper"))
        while (job.history().single().outcome() == JobOutcome.RUNNING) delay(10)

        assertEquals(JobOutcome.RUNNING, whileSuspended)
        val run = job.history().single()
        assertEquals(JobOutcome.FAILED, run.outcome())
        assertTrue("no paper" in run.message(), run.message())
        assertEquals(execution.lease.fencingToken(), run.fencingToken())
    }

    @Test
    fun `a cancelled flow keeps its run open during its clean-up`() = runBlocking {
        val job = context.getBean(BatonJobRegistry::class.java).get("export") as ScheduledJob
        job.runNow()
        reports.started.receive()
        val closed = job.closeAsync()
        val cleanUp = reports.started.receive()
        val outcomes = List(20) { job.history().single().outcome() } // poll, to catch a premature end
        cleanUp.end.complete(Unit)
        closed.join()

        assertEquals(setOf(JobOutcome.RUNNING), outcomes.toSet())
    }

    @Test
    fun `a Deferred is rejected, since the loss of the lock would not cancel it`() {
        assertTrue("returns a Deferred" in startupFailureOf(DeferredJob::class.java))
    }

    @Test
    fun `a suspend function that returns a flow is rejected, since the flow would outlive a cancelled run`() {
        assertTrue("returns a Flow" in startupFailureOf(SuspendingFlowJob::class.java))
    }

    private fun startupFailureOf(bean: Class<*>) = assertThrows<RuntimeException> {
        AnnotationConfigApplicationContext(BatonJobAutoConfiguration::class.java, BatonLockAutoConfiguration::class.java, BatonLeaderAutoConfiguration::class.java, bean).close()
    }.message.orEmpty()

    @Test
    fun `the leader runs the coroutine and the caller gets its failure`() = runBlocking {
        val call = async { runCatching { reports.send() } }
        val execution = reports.started.receive()
        val held = execution.lease.isHeld
        execution.end.completeExceptionally(IllegalStateException("no stamp"))

        assertTrue(held)
        assertEquals("no stamp", call.await().exceptionOrNull()?.message)
    }
}
