package dev.baton.bindings.jdbc.internal.outbox;

import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** What a relay needs of its {@code JdbcOutbox}, which documents the components. */
public record RelaySettings(
        BatonClient client,
        OutboxLocator locator,
        Duration pollInterval,
        InstantSource clock,
        Function<String, WorkQueueOptions<? super byte[]>> queueOptions,
        BiConsumer<String, WorkQueue<?>> queueObserver) {}
