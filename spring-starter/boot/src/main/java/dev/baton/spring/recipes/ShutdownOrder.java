package dev.baton.spring.recipes;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.util.ClassUtils;

/**
 * Makes Spring close the clients after the other beans. A thread pool, a scheduler or a service may wait for its tasks
 * when it is destroyed, and those tasks may hold locks.
 *
 * <p>The dependencies are declared only at shutdown, when all beans are known. Earlier, they would also make Spring
 * destroy the application if it fails to create a lazy client.
 *
 * <p>A client can outlive the context, so the limit on its waits ends when this bean is destroyed. As a factory
 * post-processor, it is created before the application's beans, and hence destroyed after them.
 */
final class ShutdownOrder implements ApplicationListener<ContextClosedEvent>, BeanFactoryPostProcessor, DisposableBean {
    private static final String CONTAINER = "org.testcontainers.lifecycle.Startable";

    private final ConfigurableListableBeanFactory beans;
    private final CompletableFuture<Void> destroyed = new CompletableFuture<>();

    ShutdownOrder(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {}

    @Override
    public void destroy() {
        destroyed.complete(null);
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext().getAutowireCapableBeanFactory() != beans) {
            return; // a child context
        }
        // The extra second lets a task acquire a free lock even if the timeout is zero.
        Duration waitLimit =
                RecipeLifecycle.stopTimeoutOf(event.getApplicationContext()).plusSeconds(1);
        List<String> outliving = clientsAndTheirServers();
        outliving.addAll(singletonsOf(ShutdownOrder.class));
        String[] singletons = beans.getSingletonNames();
        for (String name : singletonsOf(BatonClient.class)) {
            // Newest first, which is Spring's own order, so that nothing moves except the client.
            for (int i = singletons.length - 1; i >= 0; i--) {
                if (!outliving.contains(singletons[i])) {
                    beans.registerDependentBean(name, singletons[i]);
                }
            }
            // Closing no longer ends the wait of a task for a lock, and some beans wait for their tasks without a
            // limit.
            if (beans.getSingleton(name) instanceof BatonClient client && !RecipeContext.isMock(client)) {
                RecipeContext.of(client).limitWaits(waitLimit, destroyed);
            }
        }
    }

    /** Returns the clients and what they may need for closing: their dependencies, and any test container. */
    private List<String> clientsAndTheirServers() {
        List<String> found = new ArrayList<>(singletonsOf(BatonClient.class));
        if (ClassUtils.isPresent(CONTAINER, beans.getBeanClassLoader())) {
            found.addAll(singletonsOf(ClassUtils.resolveClassName(CONTAINER, beans.getBeanClassLoader())));
        }
        // A client needs no pool, but depends on one if the configuration class that declares it does.
        List<String> pools = singletonsOf(Executor.class);
        for (int i = 0; i < found.size(); i++) {
            for (String dependency : beans.getDependenciesForBean(found.get(i))) {
                if (!found.contains(dependency) && !pools.contains(dependency)) {
                    found.add(dependency);
                }
            }
        }
        return found;
    }

    private List<String> singletonsOf(Class<?> type) {
        return List.of(beans.getBeanNamesForType(type, /* includeNonSingletons= */ false, /* allowEagerInit= */ false));
    }
}
