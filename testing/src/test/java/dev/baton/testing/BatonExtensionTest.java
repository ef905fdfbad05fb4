package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import ch.qos.logback.classic.Level;
import dev.baton.testing.ExtensionFixtures.Log;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.testkit.engine.EngineExecutionResults;
import org.junit.platform.testkit.engine.EngineTestKit;

/** Runs whole test classes with the extension, including classes that must fail. */
@Timeout(120)
@Execution(ExecutionMode.SAME_THREAD)
class BatonExtensionTest {
    @BeforeEach
    void forget() {
        Log.clear();
    }

    @Test
    void oneServerServesAllTestsOfAClass() {
        succeed(run(ExtensionFixtures.PerClass.class), 2);
        assertThat(Log.servers()).hasSize(2);
        assertThat(Log.servers().get(0)).isSameAs(Log.servers().get(1));
        assertEverythingIsClosed();
    }

    @Test
    void eachTestHasASeparateServerWithScopeMethod() {
        succeed(run(ExtensionFixtures.PerMethod.class), 2);
        assertThat(Log.servers()).hasSize(2);
        assertThat(Log.servers().get(0)).isNotSameAs(Log.servers().get(1));
        assertEverythingIsClosed();
    }

    @Test
    void eachClientHasASeparateSession() {
        succeed(run(ExtensionFixtures.TwoClients.class), 1);
        assertThat(Log.sessions()).hasSize(3).doesNotHaveDuplicates();
        assertEverythingIsClosed();
    }

    @Test
    void everyKindOfParameterIsResolvedEverywhere() {
        succeed(run(ExtensionFixtures.Everywhere.class), 2);
        assertEverythingIsClosed();
    }

    @Test
    void nestedClassesUseTheServerOfTheOuterClass() {
        succeed(run(ExtensionFixtures.Outer.class), 3);
        assertThat(Log.servers()).hasSize(3);
        assertThat(Log.servers().stream().distinct()).hasSize(2);
        assertEverythingIsClosed();
    }

    @Test
    void findsTheAnnotationOnAnnotationsAndSuperclasses() {
        succeed(run(ExtensionFixtures.Composed.class), 1);
        succeed(run(ExtensionFixtures.Inheriting.class), 1);
        assertEverythingIsClosed();
    }

    @Test
    void worksWithParameterizedTests() {
        succeed(run(ExtensionFixtures.Parameterized.class), 2);
        assertEverythingIsClosed();
    }

    @Test
    void parallelTestsHaveSeparateServers() {
        EngineExecutionResults results = EngineTestKit.engine("junit-jupiter")
                .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
                .configurationParameter("junit.jupiter.execution.parallel.mode.default", "concurrent")
                .configurationParameter("junit.jupiter.execution.parallel.config.strategy", "fixed")
                .configurationParameter("junit.jupiter.execution.parallel.config.fixed.parallelism", "4")
                .selectors(
                        selectClass(ExtensionFixtures.Parallel.class), selectClass(ExtensionFixtures.ParallelOwn.class))
                .execute();
        succeed(results, 16);
        assertThat(Log.servers().stream().distinct()).hasSize(1 + 8);
        assertThat(Log.sessions()).hasSize(32).doesNotHaveDuplicates();
        assertEverythingIsClosed();
    }

    @Test
    void closesTheClientsOfAFailedTest() {
        EngineExecutionResults results = run(ExtensionFixtures.Failing.class);
        results.testEvents().assertStatistics(stats -> stats.started(1).failed(1));
        assertEverythingIsClosed();
    }

    @Test
    void rejectsClassParametersWithScopeMethod() {
        assertThat(messages(run(ExtensionFixtures.TooEarly.class)))
                .singleElement(Assertions.STRING)
                .contains("parameter 0 of static void")
                .contains("scope = METHOD each test has a separate server")
                .contains("Move the parameter to @BeforeEach or to the test, or use scope = CLASS");
    }

    @Test
    void rejectsAConnectStringOfAnotherType() {
        assertThat(messages(run(ExtensionFixtures.WrongType.class)))
                .singleElement(Assertions.STRING)
                .contains("@ConnectString needs a parameter of type String, not int");
    }

    @Test
    void reportsAServerThatATestHasStopped() {
        EngineExecutionResults results = run(ExtensionFixtures.LeftDown.class);
        results.testEvents().assertStatistics(stats -> stats.succeeded(1).failed(1));
        assertThat(messages(results))
                .singleElement(Assertions.STRING)
                .contains("is not running. A test of " + ExtensionFixtures.LeftDown.class.getName() + " stopped it.")
                .contains("Call restart() in that test, or use scope = METHOD");
    }

    @Test
    void severalMembersFormAnEnsemble() {
        EngineExecutionResults results = run(ExtensionFixtures.OfThree.class);
        results.testEvents().assertStatistics(stats -> stats.succeeded(1).failed(1));
        assertThat(messages(results))
                .singleElement(Assertions.STRING)
                .contains("members = 3 and backend = EMBEDDED provides no EmbeddedBaton: parameter 0 of")
                .contains("Use the type TestEnsemble.");
        assertThat(messages(run(ExtensionFixtures.OfOne.class)))
                .hasSize(2)
                .anyMatch(text -> text.contains("members = 1 and backend = EMBEDDED provides no EmbeddedEnsemble"))
                .anyMatch(text -> text.contains("there is no member 2 for parameter 1 of")
                        && text.contains("Increase members in @BatonTest."));
        assertThat(messages(run(ExtensionFixtures.TooMany.class)))
                .singleElement(Assertions.STRING)
                .contains("members is 10; it must be between 1 and 9.");
    }

    @Test
    void classesShareTheServersOfTheRun() {
        EngineExecutionResults results = EngineTestKit.engine("junit-jupiter")
                .selectors(
                        selectClass(ExtensionFixtures.FirstOfTheRun.class),
                        selectClass(ExtensionFixtures.SecondOfTheRun.class))
                .execute();
        succeed(results, 2);
        assertThat(Log.servers()).hasSize(2);
        assertThat(Log.servers().get(0)).isSameAs(Log.servers().get(1));
        assertEverythingIsClosed();
    }

    @Test
    void endsTheFaultsOfATestAndKeepsItsEvidence() throws IOException {
        EngineExecutionResults results;
        try (ServerLogLevel info = new ServerLogLevel(Level.INFO)) {
            results = run(ExtensionFixtures.LeavesFaults.class);
        }
        results.testEvents().assertStatistics(stats -> stats.succeeded(1).failed(1));

        Path folder = Evidence.root().resolve(ExtensionFixtures.LeavesFaults.class.getName() + ".pausesAndFails");
        assertThat(failures(results))
                .singleElement()
                .extracting(failure -> failure.getSuppressed()[0].toString(), Assertions.STRING)
                .contains(folder.toAbsolutePath().toString());
        assertThat(folder.resolve("failure.txt")).content().contains("on purpose", "pausesAndFails");
        assertThat(folder.resolve("faults.txt"))
                .content()
                .containsSubsequence("begins", "member 2: pause", "member 3: delayMessages 7 ms", "loseReply 4");
        for (int member = 1; member <= 3; member++) {
            assertThat(folder.resolve("member-" + member + ".log")).content().contains("serving mode=");
        }
        assertThat(folder.resolve("client-observer.txt")).content().contains("CONNECTED");
    }

    @Test
    void readsTheBackEndFromProperties() {
        assertThat(messages(run(ExtensionFixtures.OfApacheZookeeper.class)))
                .singleElement(Assertions.STRING)
                .contains("server = ZOOKEEPER runs only in containers. Use backend = CONTAINERS,")
                .contains("or the system property baton.test.backend=CONTAINERS.");
        EngineExecutionResults results = EngineTestKit.engine("junit-jupiter")
                .configurationParameter("baton.test.backend", "podman")
                .selectors(selectClass(ExtensionFixtures.PerClass.class))
                .execute();
        assertThat(messages(results))
                .singleElement(Assertions.STRING)
                .endsWith("invalid property baton.test.backend = 'podman': expected one of [EMBEDDED, CONTAINERS]");
    }

    @Test
    void skipsTestsInContainersWithoutADockerEngine() {
        ContainerProvider none = new ContainerProvider() {
            @Override
            public Optional<String> unavailableReason() {
                return Optional.of("no Docker engine answers");
            }

            @Override
            public TestEnsemble start(int members, ServerKind server) {
                throw new AssertionError("must not start");
            }
        };
        ConditionEvaluationResult result = BatonExtension.containersCondition(none, false);
        assertThat(result.isDisabled()).isTrue();
        assertThat(result.getReason()).hasValue("no container can start: no Docker engine answers");
        assertThatThrownBy(() -> BatonExtension.containersCondition(none, true))
                .isInstanceOf(ExtensionConfigurationException.class)
                .hasMessageContaining("baton.test.containers.required = true: no Docker engine answers");
    }

    @Test
    void rejectsASessionTimeoutOutOfRange() {
        assertThat(messages(run(ExtensionFixtures.TooShort.class)))
                .singleElement(Assertions.STRING)
                .contains("@BatonTest on " + ExtensionFixtures.TooShort.class.getName())
                .contains("sessionTimeoutMillis is 5; it must be between 100 and 3600000.");
    }

    private static EngineExecutionResults run(Class<?> fixture) {
        return EngineTestKit.engine("junit-jupiter")
                .selectors(selectClass(fixture))
                .execute();
    }

    private static void succeed(EngineExecutionResults results, int tests) {
        assertThat(messages(results)).isEmpty();
        results.testEvents().assertStatistics(stats -> stats.started(tests).succeeded(tests));
    }

    private static List<String> messages(EngineExecutionResults results) {
        return failures(results).stream()
                .map(failure -> String.valueOf(failure.getMessage()))
                .toList();
    }

    private static List<Throwable> failures(EngineExecutionResults results) {
        return results.allEvents()
                .failed()
                .map(event -> event.getRequiredPayload(TestExecutionResult.class))
                .map(result -> result.getThrowable().orElseThrow())
                .toList();
    }

    private static void assertEverythingIsClosed() {
        assertThat(Log.servers()).allMatch(server -> !server.isRunning());
        assertThat(Log.servers())
                .allMatch(server -> !server.options().dataDir().toFile().exists());
        assertThat(Log.clients()).allMatch(client -> client.state().isFinal());
    }
}
