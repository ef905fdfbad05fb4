package dev.baton.samples.kotlin

import dev.baton.spring.autoconfigure.BatonConfigurationException
import dev.baton.spring.queue.BatonQueueAutoConfiguration
import dev.baton.spring.queue.QueueTemplate
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.withContext
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.springframework.context.annotation.AnnotationConfigApplicationContext

class CancelsInLambda(private val queues: QueueTemplate) {
    fun forget(keys: Sequence<String>) = keys.filter { queues.cancel("reminders", it) }
}

class CancelsByReference(private val queues: QueueTemplate) {
    fun canceller(): (String, String) -> Boolean = queues::cancel
}

class CancelsInCoroutine(private val queues: QueueTemplate) {
    suspend fun forget(key: String) = withContext(Dispatchers.IO) { queues.cancel("reminders", key) }
}

class CancelsInCompanion(private val queues: QueueTemplate) {
    fun forget(key: String) = queues.forget(key)

    companion object {
        fun QueueTemplate.forget(key: String) = cancel("reminders", key)
    }
}

class OnlyPuts(private val queues: QueueTemplate) {
    suspend fun send(text: String): String = withContext(Dispatchers.IO) { queues.put("texts", text) }

    fun sendLater(text: String) = queues.putAfterCommit("texts", text) // there is no transaction manager
}

/** Tests that startup finds the use of tasks without `baton.outbox.enabled` in the classes that Kotlin generates. */
class OutboxCheckTest {
    private fun start(bean: Class<*>) =
        AnnotationConfigApplicationContext(BatonQueueAutoConfiguration::class.java, bean).close()

    @Test
    fun `a bean that uses tasks needs the property`() {
        val beans =
            listOf(CancelsInLambda::class, CancelsByReference::class, CancelsInCoroutine::class, CancelsInCompanion::class)
        for (bean in beans) {
            val refusal = assertThrows<BatonConfigurationException>("$bean") { start(bean.java) }
            assertTrue("QueueTemplate.cancel" in refusal.message.orEmpty(), refusal.message)
        }
    }

    @Test
    fun `a bean that only puts items starts`() = start(OnlyPuts::class.java)
}
