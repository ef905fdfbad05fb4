package dev.baton.samples.kotlin

import ch.qos.logback.classic.Logger
import ch.qos.logback.classic.spi.ILoggingEvent
import ch.qos.logback.core.read.ListAppender
import dev.baton.spring.annotation.ClusterLock
import dev.baton.spring.lock.BatonLockAutoConfiguration
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.delay
import kotlinx.coroutines.withContext
import org.junit.jupiter.api.Assertions.assertEquals
import org.junit.jupiter.api.Assertions.assertTrue
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.assertThrows
import org.slf4j.LoggerFactory
import org.springframework.beans.factory.BeanCreationException
import org.springframework.context.annotation.AnnotationConfigApplicationContext

open class Accounts {
    @ClusterLock(name = "account", key = "#id")
    open fun deposit(id: Long, amount: Int = 1) {}

    @ClusterLock(name = "account", key = "#id")
    open suspend fun withdraw(id: Long) {
        delay(1)
        delay(1)
    }
}

open class CarelessAccounts : Accounts() {
    open fun withDefault(id: Long) = deposit(id)

    open fun inScope(id: Long) = apply { deposit(id, 2) }

    open fun inLambda(ids: Sequence<Long>) = ids.map { deposit(it, 2) }.toList()

    open fun byReference(work: ((Long, Int) -> Unit) -> Unit) = work(::deposit)

    open suspend fun afterSuspension(id: Long) {
        delay(1)
        withdraw(id)
    }

    open suspend fun inContext(id: Long) = withContext(Dispatchers.IO) { withdraw(id) }
}

open class CarefulAccounts : Accounts() {
    open lateinit var self: CarefulAccounts

    open fun throughProperty(id: Long) = self.deposit(id)

    open fun throughScope(id: Long) = with(self) { deposit(id) }

    open suspend fun throughParameter(proxy: Accounts, id: Long) = withContext(Dispatchers.IO) { proxy.withdraw(id) }

    @ClusterLock(name = "account", key = "#account")
    open fun sameLock(amounts: Sequence<Int>, account: Long) {
        deposit(account)
        amounts.map { helper(account, it) }.toList()
    }

    private fun helper(id: Long, amount: Int) = deposit(id, amount)

    @ClusterLock(name = "account", key = "#account")
    open suspend fun sameLockWhileSuspended(account: Long) {
        delay(1)
        withdraw(account)
        withContext(Dispatchers.IO) {
            delay(1)
            withdraw(account)
        }
    }

    override suspend fun withdraw(id: Long) {
        super.withdraw(id)
        delay(1)
    }
}

/** Checks that startup judges calls from the same object by the source, whatever the compiler makes of it. */
class SelfInvocationTest {
    private fun start(bean: Class<*>) =
        AnnotationConfigApplicationContext(BatonLockAutoConfiguration::class.java, bean).close()

    @Test
    fun `a call that skips the lock is refused`() {
        val message = assertThrows<BeanCreationException> { start(CarelessAccounts::class.java) }.rootCause?.message

        for (caller in listOf("withDefault", "inScope", "inLambda", "byReference", "afterSuspension", "inContext")) {
            assertTrue("CarelessAccounts.$caller calls" in message.orEmpty(), "$caller in $message")
        }
    }

    @Test
    fun `a call that has the lock starts without a warning`() {
        val log = LoggerFactory.getLogger("dev.baton.spring.intercept") as Logger
        val events = ListAppender<ILoggingEvent>().apply { start() }
        log.addAppender(events)
        try {
            start(CarefulAccounts::class.java)
        } finally {
            log.detachAppender(events)
        }

        assertEquals(listOf<String>(), events.list.map { it.formattedMessage })
    }
}
