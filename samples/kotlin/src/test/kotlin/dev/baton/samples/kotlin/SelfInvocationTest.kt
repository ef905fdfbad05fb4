package dev.baton.samples.kotlin

import ch.qos.logback.classic.Logger
import ch.qos.logback.classic.spi.ILoggingEvent
import ch.qos.logback.core.read.ListAppender
import dev.baton.spring.annotation.ClusterLock
import dev.baton.spring.lock.BatonLockAutoConfiguration
import dev.baton.spring.lock.LockTemplate
import kotlin.concurrent.thread
import kotlin.reflect.full.declaredFunctions
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.asFlow
import kotlinx.coroutines.launch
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

    private val me = this

    open fun throughProperty(id: Long?) = me.deposit(id!!)

    @ClusterLock(name = "account", key = "#id")
    open fun onThread(id: Long) = thread { deposit(id) }.join()

    @ClusterLock(name = "account", key = "#id")
    open suspend fun launched(scope: CoroutineScope, id: Long) {
        scope.launch { withdraw(id) }
    }

    @ClusterLock(name = "account", key = "#from")
    open suspend fun otherKeyAfterSuspension(from: Long, to: Long) {
        var id = from
        repeat(2) {
            delay(1)
            withdraw(id)
            id = to
        }
    }

    open fun otherKeyInCode(locks: LockTemplate, from: Long, to: Long) = locks.run("account", from) { deposit(to) }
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

    open fun inCode(locks: LockTemplate, ids: List<Long>, other: Long?) {
        for (id in ids) locks.run("account", id) { deposit(id) }
        ids.forEach { id -> withAccount(locks, id) { deposit(id) } }
        if (other != null) locks.call("account", other) { deposit(other) }
        val first = ids.first()
        val last = ids.last()
        locks.run("account", LockTemplate.keys(first, last)) {
            deposit(first)
            deposit(last)
        }
    }

    fun <T> withAccount(locks: LockTemplate, id: Long, work: () -> T): T = locks.call("account", id, work)

    @ClusterLock(name = "account", key = "#account")
    open suspend fun sameLockInLoop(account: Long, amounts: List<Int>) {
        for (amount in amounts) {
            pause { deposit(account, amount) }
            coroutineScope { async { withdraw(account) }.await() }
        }
        amounts.asFlow().collect { withdraw(account) }
        runCatching { withdraw(account) }
        withContext(Dispatchers.IO) {
            coroutineScope { withContext(Dispatchers.Default) { repeat(2) { coroutineScope { withdraw(account) } } } }
        }
    }

    private suspend fun pause(then: () -> Unit) {
        delay(1)
        then()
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

        for (caller in CarelessAccounts::class.declaredFunctions.map { it.name }) {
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
