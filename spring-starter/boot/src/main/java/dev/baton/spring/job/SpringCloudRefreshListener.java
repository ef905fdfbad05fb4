package dev.baton.spring.job;

import java.util.Set;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;

/** Runs a task when Spring Cloud has refreshed something. It knows the events by name, since that library is optional. */
record SpringCloudRefreshListener(Runnable task) implements SmartApplicationListener {
    /** The second event matters to an expression that reads a {@code @RefreshScope} bean. */
    private static final Set<String> EVENTS = Set.of(
            "org.springframework.cloud.context.environment.EnvironmentChangeEvent",
            "org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent");

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> eventType) {
        for (Class<?> type = eventType; type != null; type = type.getSuperclass()) {
            if (EVENTS.contains(type.getName())) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        task.run();
    }
}
