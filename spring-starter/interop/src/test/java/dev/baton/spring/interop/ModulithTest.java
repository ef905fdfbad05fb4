package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.leader.BatonLeaderAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.modulith.events.core.EventPublicationRegistry;
import org.springframework.modulith.events.support.CompletionRegisteringAdvisor;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;

/** Checks what Spring Modulith records for an event whose listener does not get to run. */
@BatonTest
@Timeout(180)
class ModulithTest {
    private final List<String> marks = new ArrayList<>();

    @EnableTransactionManagement
    @ImportAutoConfiguration({
        BatonAutoConfiguration.class,
        BatonLeaderAutoConfiguration.class,
        BatonLockAutoConfiguration.class
    })
    static class Application {}

    static class Listeners {
        @ClusterLock(name = "stock", timeout = "0s")
        @TransactionalEventListener(fallbackExecution = true)
        public void locked(String event) {}

        @LeaderOnly("stock")
        @TransactionalEventListener
        public void asLeader(String event) {}
    }

    @Test
    void aBusyLockFailsThePublicationSoThatItCanBeResubmitted(@ConnectString String servers, BatonClient rival)
            throws Exception {
        try (AnnotationConfigApplicationContext context = start(servers);
                LockHandle busy = Mutex.on(rival, "/locks/stock").acquire(Duration.ofSeconds(60))) {
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(() -> context.getBean(Listeners.class).locked("ordered"));
        }
        assertThat(marks).containsExactly("markProcessing", "markFailed");
    }

    @Test
    void anInstanceThatIsNotTheLeaderDoesNotCompleteThePublication(@ConnectString String servers) {
        try (AnnotationConfigApplicationContext leader = start(servers)) {
            leader.getBean(Listeners.class).asLeader("ordered");
            assertThat(marks).containsExactly("markProcessing", "markCompleted");
            marks.clear();
            try (AnnotationConfigApplicationContext follower = start(servers)) {
                follower.getBean(Listeners.class).asLeader("ordered");
            }
        }
        assertThat(marks).isEmpty();
    }

    private AnnotationConfigApplicationContext start(String servers) {
        EventPublicationRegistry registry = (EventPublicationRegistry) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {EventPublicationRegistry.class},
                (proxy, method, arguments) -> marks.add(method.getName()));
        Map<String, Object> properties = Map.of(
                "baton.connect-string", servers, "baton.scope", "shop", "baton.election.first-result-timeout", "60s");
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", properties));
        context.register(Application.class, Listeners.class);
        context.registerBean(
                CompletionRegisteringAdvisor.class,
                () -> new CompletionRegisteringAdvisor(() -> registry),
                bean -> bean.setRole(BeanDefinition.ROLE_INFRASTRUCTURE));
        context.refresh();
        return context;
    }
}
