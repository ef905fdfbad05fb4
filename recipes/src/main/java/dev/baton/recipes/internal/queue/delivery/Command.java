package dev.baton.recipes.internal.queue.delivery;

import dev.baton.client.Transaction;
import dev.baton.recipes.internal.queue.delivery.Recipient.Handler;
import dev.baton.recipes.internal.queue.layout.Attempts;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the {@link DeliveryMachine} asks its driver to do, in order. Each names the input that answers it, if any. */
sealed interface Command {
    /** A command for {@link ItemRequests}. */
    sealed interface Request extends Command {}

    /** Creates the parent znodes and reads the attempts. Answered by {@code prepared}, or else by {@code claimed}. */
    record Prepare(Item item) implements Request {}

    /** Claims the items in one transaction, and reads them. Answered by {@code claimed} for each. */
    record Claim(List<Item> items) implements Request {}

    /** Hands an item to a handler, or if there is none, to the oldest waiting call. */
    record Start(Item item, @Nullable Handler handler) implements Command {}

    /** Fails the wait of a handler, or if there is none, of the oldest call. */
    record Refuse(@Nullable Handler handler, Throwable error) implements Command {}

    /** Ends the calls whose time is up, except the given number of oldest ones, which have items coming. */
    record Expire(int spared) implements Command {}

    /**
     * Removes the items and creates tickets, in one transaction that is not retried. Either list may be empty. Answered
     * by {@code acknowledged} or {@code notAcknowledged}.
     */
    record Acknowledge(List<Item> items, List<String> ticketPrefixes) implements Request {}

    /** A transaction for one item, which is retried. Answered by {@code settled}. */
    sealed interface Settle extends Request {
        Item item();
    }

    record AcknowledgeAlone(Item item) implements Settle {}

    /** @param yielders the clients that let others go first after the backoff */
    record Retry(Item item, Duration backoff, List<String> yielders, Attempts attempts) implements Settle {}

    /** Restores the item's attempts, and delays it by a random time up to the limit. */
    record PutBack(Item item, Duration delayMax) implements Settle {}

    /** @param reported whether the last failure has been logged as an error */
    record DeadLetter(Item item, Attempts attempts, boolean reported) implements Settle {}

    /** Replaces the item with the one that the transaction creates. */
    record Replace(Item item, Transaction creation) implements Settle {}

    /** Removes the claim. Answered by {@code released}. */
    record Release(Item item, boolean countsAttempt) implements Request {}

    /** Forgets an item that is settled. */
    record Forget(Item item) implements Request {}

    record DeleteTicket(String name) implements Request {}

    /** Looks for this client's tickets whose creation was not confirmed. */
    record FindTickets() implements Request {}

    /** Compares the clock with the server's, because an item is not due yet by it. */
    record CheckClock(String item) implements Command {}

    /** Asks for a decision once the {@link CrashRetrySlot} is free. */
    record AwaitSlot() implements Command {}

    /** Asks for a decision no later than at the given time. */
    record Wake(long atNanos) implements Command {}

    /** Logs a warning. Each topic has its own limit on their rate. */
    record Warn(String topic, String message) implements Command {}
}
