package dev.baton.spring.recipes;

import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.PartitionAssigner;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.scheduler.ScheduledJob;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;

/**
 * The recipe beans that do work for the application. Read-only views are excluded, since other beans may need them
 * throughout shutdown.
 */
final class RecipeBeans implements RecipeSource {
    private static final SafeLogger LOG = SafeLogger.of(RecipeBeans.class);

    private final ListableBeanFactory beans;
    private final List<Object> recipes = new ArrayList<>();
    private final List<Function<Duration, CompletableFuture<?>>> closings = new ArrayList<>();

    private RecipeBeans(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /**
     * Starts the leader latches, and finds all recipes.
     *
     * @param restart whether the context was stopped before, which has closed the beans
     */
    static RecipeBeans start(ListableBeanFactory beans, boolean restart) {
        RecipeBeans found = new RecipeBeans(beans);
        found.add(LeaderLatch.class, LeaderLatch::closeAsync);
        found.addGraceful(ScheduledJob.class, ScheduledJob::closeAsync);
        found.add(PartitionAssigner.class, PartitionAssigner::closeAsync);
        found.add(GroupMembership.class, GroupMembership::closeAsync);
        found.add(ServiceRegistration.class, ServiceRegistration::closeAsync);
        found.addGraceful(WorkQueueConsumer.class, WorkQueueConsumer::closeAsync);
        if (restart && !found.recipes.isEmpty()) {
            LOG.warn(
                    "these beans were closed when the context stopped, and cannot start again. Declare them with a"
                            + " RecipeLifecycle, which creates its recipe at each start: {}",
                    found.recipes);
        }
        beans.getBeansOfType(LeaderLatch.class, false, false).values().forEach(LeaderLatch::start);
        return found;
    }

    private <T> void add(Class<T> type, Function<T, CompletableFuture<?>> close) {
        addGraceful(type, (bean, timeout) -> close.apply(bean));
    }

    private <T> void addGraceful(Class<T> type, BiFunction<T, Duration, CompletableFuture<?>> close) {
        for (T bean : beans.getBeansOfType(type, false, false).values()) {
            recipes.add(bean);
            closings.add(timeout -> close.apply(bean, timeout));
        }
    }

    @Override
    public Stream<?> recipes() {
        return recipes.stream();
    }

    /** Closes all recipes in parallel. */
    CompletableFuture<?> closeAsync(Duration timeout) {
        return CompletableFuture.allOf(
                closings.stream().map(close -> close.apply(timeout)).toArray(CompletableFuture[]::new));
    }

    @Override
    public String toString() {
        return "the recipe beans";
    }
}
