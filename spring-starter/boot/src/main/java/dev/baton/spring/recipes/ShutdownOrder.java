package dev.baton.spring.recipes;

import dev.baton.client.BatonClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Makes Spring close the clients after the thread pools and schedulers. One that waits for its tasks does so when it is
 * destroyed, and those tasks may hold locks.
 *
 * <p>The dependencies are declared only at shutdown. Before, Spring would destroy the pools whenever it fails to create a
 * lazy client.
 */
record ShutdownOrder(ConfigurableListableBeanFactory beans) implements ApplicationListener<ContextClosedEvent> {
    private static final String QUARTZ = "org.quartz.Scheduler";

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        List<Class<?>> workers = new ArrayList<>(List.of(Executor.class, TaskScheduler.class));
        if (ClassUtils.isPresent(QUARTZ, beans.getBeanClassLoader())) {
            workers.add(ClassUtils.resolveClassName(QUARTZ, beans.getBeanClassLoader()));
        }
        for (String client : singletonsOf(BatonClient.class)) {
            workers.forEach(type -> singletonsOf(type).forEach(worker -> beans.registerDependentBean(client, worker)));
        }
    }

    private List<String> singletonsOf(Class<?> type) {
        return List.of(beans.getBeanNamesForType(type, /* includeNonSingletons= */ false, /* allowEagerInit= */ false));
    }
}
