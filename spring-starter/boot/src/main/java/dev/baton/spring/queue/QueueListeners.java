package dev.baton.spring.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.intercept.AnnotatedMethods;
import dev.baton.spring.internal.AttributeCheck;
import dev.baton.spring.recipes.RecipeSource;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringValueResolver;

/** Finds {@link QueueListener} methods and runs a consumer for each. */
final class QueueListeners implements AttributeCheck, BeanPostProcessor, SmartInitializingSingleton, RecipeSource {
    private static final SafeLogger LOG = SafeLogger.of(QueueListeners.class);

    private record Running(WorkQueue<Object> queue, WorkQueueConsumer consumer) {}

    private final ConfigurableListableBeanFactory beans;
    private final AnnotatedMethods<QueueListener> annotated = new AnnotatedMethods<>(QueueListener.class);
    private final Map<String, ListenerMethod> byPath = new LinkedHashMap<>();

    /**
     * The actual classes of the listener beans created so far, since a bean's declared type may not reveal its
     * listeners.
     */
    private final Map<String, Class<?>> created = new ConcurrentHashMap<>();

    /** The names of the beans whose listeners will run; null until all of them are known. */
    private volatile @Nullable Set<String> listening;

    private volatile List<Running> running = List.of();

    QueueListeners(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Class<?> type = classOf(bean);
        if (annotated.existIn(type)) {
            String name = ScopedProxyUtils.isScopedTarget(beanName)
                    ? ScopedProxyUtils.getOriginalBeanName(beanName)
                    : beanName;
            Set<String> names = listening;
            if (names == null) {
                created.put(name, type);
            } else {
                checkListening(names, name, type);
            }
        }
        return bean;
    }

    private static Class<?> classOf(Object bean) {
        return ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(bean));
    }

    private void checkListening(Set<String> names, String name, Class<?> type) {
        if (!names.contains(name)) {
            throw Annotated.refusal(
                    QueueListener.class,
                    annotated.in(type).keySet().iterator().next(),
                    "the method would never run, because the bean " + name
                            + " is declared with a type that does not have the method",
                    "Make it a singleton bean that is declared as " + type.getSimpleName() + ".");
        }
    }

    @Override
    public void afterSingletonsInstantiated() {
        Set<String> names = new HashSet<>();
        Annotated.beanTypes(beans).forEach((name, known) -> {
            // If the bean has an interface-based proxy, its type hides the methods of the target class.
            Object singleton = beans.getSingleton(name);
            Class<?> type = singleton != null && AopUtils.isJdkDynamicProxy(singleton)
                    ? classOf(singleton)
                    : created.getOrDefault(name, known);
            annotated.in(type).forEach((method, annotation) -> {
                ListenerMethod listener = new ListenerMethod(beans, queues(), name, type, method, annotation);
                ListenerMethod other = byPath.putIfAbsent(WorkQueues.pathOf(listener.queue), listener);
                if (other != null) {
                    throw listener.refusal(
                            other + " listens to the same queue, and each item would reach only one of them",
                            "Use one queue for each method, or raise the concurrency of one.");
                }
                names.add(name);
            });
        });
        byPath.forEach((path, inner) -> byPath.forEach((outer, owner) -> {
            if (WorkQueues.isReservedBy(outer, path)) {
                throw inner.refusal(
                        "the queue " + path + " collides with the znodes of " + outer + ", to which " + owner
                                + " listens",
                        "Choose another path. To drain the queue first, remove one of the two listeners for that time.");
            }
        }));
        listening = names;
        created.forEach((name, type) -> checkListening(names, name, type));
    }

    @Override
    public void checkAttributes(StringValueResolver resolver) {
        byPath.values().forEach(listener -> listener.checkAttributes(resolver));
    }

    private WorkQueues queues() {
        return beans.getBean(WorkQueues.class);
    }

    QueueListeners start(boolean enabled, boolean virtualThreads) {
        if (byPath.isEmpty()) {
            return this;
        }
        if (!enabled) {
            LOG.info(
                    "baton.listeners.enabled is false, so these methods with @QueueListener get no items: {}",
                    byPath.values());
            return this;
        }
        if (beans.getBeanProvider(BatonClient.class).getIfAvailable() == null) {
            LOG.warn("there is no BatonClient, so these methods with @QueueListener will not run: {}", byPath.values());
            return this;
        }
        running = byPath.values().stream()
                .map(listener -> {
                    WorkQueue<Object> queue = queues().open(
                                    listener.queue,
                                    listener.codec,
                                    listener.options.withVirtualThreads(virtualThreads));
                    return new Running(queue, queue.consume(listener.concurrency, listener));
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

    List<WorkQueueConsumer> consumers() {
        return running.stream().map(Running::consumer).toList();
    }

    @Override
    public Stream<?> recipes() {
        return consumers().stream();
    }

    @Override
    public String toString() {
        return "the methods with @QueueListener";
    }
}
