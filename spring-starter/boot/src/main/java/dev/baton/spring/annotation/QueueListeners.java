package dev.baton.spring.annotation;

import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.spring.recipes.RecipeSource;
import dev.baton.spring.workqueue.WorkQueues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/** Finds the methods with {@link QueueListener}, and runs a consumer for each. */
final class QueueListeners implements SmartInitializingSingleton, RecipeSource {
    private static final Logger LOG = LoggerFactory.getLogger(QueueListeners.class);

    private record Running(WorkQueue<Object> queue, WorkQueueConsumer consumer) {}

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private final Map<String, ListenerMethod> byPath = new LinkedHashMap<>();
    private volatile List<Running> running = List.of();

    QueueListeners(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Annotated.beanTypes(beans).forEach((name, known) -> {
            // If the bean has an interface-based proxy, its type hides the methods of the target class.
            Object singleton = beans.getSingleton(name);
            Class<?> type = singleton != null && AopUtils.isJdkDynamicProxy(singleton)
                    ? AopProxyUtils.ultimateTargetClass(singleton)
                    : known;
            Annotated.methods(type, QueueListener.class).forEach((method, annotation) -> {
                ListenerMethod listener = new ListenerMethod(beans, queues(), name, type, method, annotation);
                ListenerMethod other = byPath.putIfAbsent(WorkQueues.pathOf(listener.queue), listener);
                if (other != null) {
                    throw listener.refusal(
                            other + " listens to the same queue, and each item would reach only one of them",
                            "Use one queue for each method, or raise the concurrency of one.");
                }
            });
        });
    }

    private WorkQueues queues() {
        return beans.getBeanProvider(WorkQueues.class).getIfAvailable(() -> new WorkQueues(beans));
    }

    QueueListeners start() {
        if (byPath.isEmpty()) {
            return this;
        }
        if (beans.getBeanProvider(BatonClient.class).getIfAvailable() == null) {
            LOG.warn("there is no BatonClient, so these methods with @QueueListener will not run: {}", byPath.values());
            return this;
        }
        running = byPath.values().stream()
                .map(listener -> {
                    WorkQueue<Object> queue = queues().open(listener.queue, listener.codec, listener.options);
                    return new Running(queue, queue.consume(listener.concurrency, listener::handle));
                })
                .toList();
        return this;
    }

    /** Closes all consumers in parallel, and interrupts the calls that are still running after the timeout. */
    CompletableFuture<?> closeAsync(Duration timeout) {
        List<Running> closing = running;
        running = List.of();
        return CompletableFuture.allOf(closing.stream()
                .map(one -> one.consumer().closeAsync(timeout).thenRun(one.queue()::close))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public Stream<?> recipes() {
        return running.stream().map(Running::consumer);
    }

    @Override
    public String toString() {
        return "the methods with @QueueListener";
    }
}
