package dev.baton.samples.kotlin

import dev.baton.spring.queue.BatonQueueAutoConfiguration
import dev.baton.spring.annotation.QueueListener
import dev.baton.spring.autoconfigure.BatonConfigurationException
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.springframework.context.annotation.AnnotationConfigApplicationContext

@JvmInline
value class ParcelId(val text: String)

class ParcelListener {
    @QueueListener("parcels")
    fun ship(id: ParcelId) = println(id)
}

class TextListener {
    @QueueListener("texts")
    fun print(text: String) = println(text)
}

/**
 * Tests listeners whose payload is a value class. A producer stores it as JSON, but the compiled listener takes a
 * `String`, which would keep the quotes.
 */
class ValueClassPayloadTest {
    private fun start(listener: Class<*>) =
        AnnotationConfigApplicationContext(BatonQueueAutoConfiguration::class.java, listener).close()

    @Test
    fun `a value class that wraps a string fails the start`() {
        val refusal = assertThrows<BatonConfigurationException> { start(ParcelListener::class.java) }
        assertTrue("value class" in refusal.message.orEmpty(), refusal.message)
    }

    @Test
    fun `a plain string is accepted`() = start(TextListener::class.java)
}
