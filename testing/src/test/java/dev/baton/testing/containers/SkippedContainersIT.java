package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.baton.client.BatonClient;
import dev.baton.testing.Backend;
import dev.baton.testing.BatonTest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Runs a class with {@code backend = CONTAINERS} where no container can start. */
class SkippedContainersIT {
    @BatonTest(backend = Backend.CONTAINERS)
    static class InContainers {
        @BeforeAll
        static void needsTheServer(BatonClient client) {
            throw new AssertionError("there is no server for " + client);
        }

        @Test
        void needsAContainer() {}
    }

    /**
     * The class must be skipped rather than aborted, because build tools report each test of a skipped class but
     * nothing for an aborted one.
     */
    @Test
    void theClassIsSkippedWithTheReason() {
        String before = System.getProperty(BatonImage.BASE_PROPERTY);
        System.setProperty(BatonImage.BASE_PROPERTY, "no-such-image:1");
        try {
            EngineExecutionResults results = EngineTestKit.engine("junit-jupiter")
                    .selectors(selectClass(InContainers.class))
                    .execute();
            assertThat(results.containerEvents().skipped().stream())
                    .singleElement()
                    .extracting(event -> event.getPayload(String.class).orElseThrow())
                    .asString()
                    .startsWith("no container can start: ");
        } finally {
            if (before == null) {
                System.clearProperty(BatonImage.BASE_PROPERTY);
            } else {
                System.setProperty(BatonImage.BASE_PROPERTY, before);
            }
        }
    }
}
