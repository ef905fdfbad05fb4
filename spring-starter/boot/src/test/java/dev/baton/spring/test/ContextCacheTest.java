package dev.baton.spring.test;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestClassOrder;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tests that classes that share servers also share their application context, which is closed before the servers stop.
 */
@TestClassOrder(ClassOrderer.ClassName.class)
class ContextCacheTest {
    private static final Map<String, ConfigurableApplicationContext> CONTEXTS = new ConcurrentHashMap<>();

    @SpringBootTest(classes = TestApplication.class)
    abstract static class UsesTheApplication {
        @Test
        void isConnectedToTheServersOfTheTest(
                @Autowired ConfigurableApplicationContext context, @ConnectString String servers) {
            context.getBean(BatonClient.class).sync("/");
            assertThat(context.getBean(BatonConnectionDetails.class).getConnectString())
                    .isEqualTo(servers);
            CONTEXTS.put(getClass().getSimpleName(), context);
        }
    }

    @Nested
    @BatonTest(scope = BatonTest.Scope.RUN)
    class FirstOfTheRun extends UsesTheApplication {}

    @Nested
    @BatonTest
    class OwnServer extends UsesTheApplication {}

    @Nested
    @BatonTest(scope = BatonTest.Scope.RUN, sessionTimeoutMillis = 20_000)
    class SecondOfTheRun extends UsesTheApplication {}

    @AfterAll
    static void theContextLivesAsLongAsItsServers() {
        assertThat(CONTEXTS.get("SecondOfTheRun") == CONTEXTS.get("FirstOfTheRun"))
                .as("the same context")
                .isTrue();
        assertThat(CONTEXTS.get("FirstOfTheRun").isActive()).isTrue();
        assertThat(CONTEXTS.get("OwnServer").isActive()).isFalse();
    }
}
