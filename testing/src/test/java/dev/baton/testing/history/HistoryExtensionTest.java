package dev.baton.testing.history;

import static org.junit.platform.testkit.engine.EventConditions.event;
import static org.junit.platform.testkit.engine.EventConditions.finishedSuccessfully;
import static org.junit.platform.testkit.engine.EventConditions.finishedWithFailure;
import static org.junit.platform.testkit.engine.EventConditions.test;
import static org.junit.platform.testkit.engine.TestExecutionResultConditions.instanceOf;
import static org.junit.platform.testkit.engine.TestExecutionResultConditions.message;

import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Tests that a violation fails a test that does not call the check itself. */
class HistoryExtensionTest {
    @Test
    void checksAfterTheTest() {
        var tests = EngineTestKit.engine("junit-jupiter")
                .selectors(DiscoverySelectors.selectClass(Example.class))
                .execute()
                .testEvents();
        tests.assertStatistics(counts -> counts.started(3).succeeded(2).failed(1));
        tests.assertThatEvents()
                .haveExactly(
                        1,
                        event(
                                test("wrong"),
                                finishedWithFailure(
                                        instanceOf(AssertionError.class),
                                        message(text -> text.contains("'orders' accepted a change with an old")))))
                .haveExactly(1, event(test("correct"), finishedSuccessfully()))
                .haveExactly(1, event(test("expected"), finishedSuccessfully()));
    }

    @Test
    void theTestsOfAClassShareTheHistoryOfBeforeAll() {
        EngineTestKit.engine("junit-jupiter")
                .selectors(DiscoverySelectors.selectClass(Shared.class))
                .execute()
                .testEvents()
                .assertStatistics(counts -> counts.started(1).succeeded(1));
    }

    /** A fixture that is run only by the enclosing class's tests. */
    @ExtendWith(HistoryExtension.class)
    static class Shared {
        private static History ofTheClass;

        @BeforeAll
        static void beforeAll(History history) {
            ofTheClass = history;
        }

        @Test
        void hasTheSameHistory(History history) {
            Assertions.assertThat(history).isSameAs(ofTheClass);
        }
    }

    /** A fixture that is run only by the enclosing class's tests. */
    @ExtendWith(HistoryExtension.class)
    static class Example {
        @BeforeEach
        void before(History history) {
            history.change("orders", 8, () -> {});
        }

        @Test
        void correct(History history) {
            history.change("orders", 9, () -> {});
        }

        @Test
        void wrong(History history) {
            history.change("orders", 7, () -> {});
        }

        @Test
        void expected(History history) {
            history.change("orders", 7, () -> {});
            Assertions.assertThatThrownBy(history::check).isInstanceOf(AssertionError.class);
        }
    }
}
