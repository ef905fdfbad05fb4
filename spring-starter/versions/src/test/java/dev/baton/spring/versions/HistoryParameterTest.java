package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.testkit.engine.EventConditions.finishedWithFailure;
import static org.junit.platform.testkit.engine.TestExecutionResultConditions.message;

import dev.baton.testing.history.History;
import dev.baton.testing.history.HistoryExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.testkit.engine.EngineTestKit;
import org.junit.platform.testkit.engine.Events;

/** Injects a history with the JUnit of this version of Spring Boot. */
class HistoryParameterTest {
    @ExtendWith(HistoryExtension.class)
    static class InConstructor {
        InConstructor(History history) {}

        @Test
        void runs() {}
    }

    @Test
    void aConstructorIsRefusedOnlyIfTestsWouldShareItsHistory() {
        Events tests = EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(InConstructor.class))
                .execute()
                .testEvents();
        if (Test.class.getPackage().getImplementationVersion().startsWith("5.11.")) {
            tests.assertThatEvents()
                    .haveExactly(1, finishedWithFailure(message(text -> text.contains("requires JUnit 5.12"))));
        } else {
            assertThat(tests.succeeded().count()).isOne();
        }
    }
}
