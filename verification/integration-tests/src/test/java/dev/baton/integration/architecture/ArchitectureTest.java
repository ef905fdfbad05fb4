package dev.baton.integration.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import dev.baton.server.ensemble.EnsembleConfig;
import java.net.InetAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the rules of {@code ARCHITECTURE.md} on the product, and on fixtures that break each of them. */
class ArchitectureTest {
    private static final String FIXTURES = "dev.baton.integration.architecture.fixture";
    /** The production classes. Importing them takes seconds, so {@link ApiConventionsTest} shares this import. */
    static final JavaClasses PRODUCT = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/dev/baton/integration/"))
            .withImportOption(location -> !location.contains("/dev/baton/shaded/"))
            .withImportOption(location -> !location.contains("-tests.jar"))
            .withImportOption(
                    // the simulator is not part of the product, and has its own rules
                    location -> !location.contains("/simulation/"))
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("dev.baton");

    private static JavaClasses fixtures;

    @BeforeAll
    static void importFixtures() {
        fixtures = new ClassFileImporter().importPackages(FIXTURES);
    }

    /** Returns each rule together with the fixture class that breaks it. */
    static Stream<Arguments> rules() {
        return Stream.of(
                rule("wireKnowsNobody", Rules::wireKnowsNobody, "WireThatKnowsTheClient"),
                rule("clientKnowsWire", Rules::clientKnowsWire, "ClientThatKnowsTheServer"),
                rule("recipesKnowTheClient", Rules::recipesKnowTheClient, "RecipeThatKnowsTheServer"),
                rule("serverCoreKnowsWire", Rules::serverCoreKnowsWire, "TreeThatKnowsFiles"),
                rule("serverKnowsItsCore", Rules::serverKnowsItsCore, "DriverThatKnowsTheClient"),
                rule("pureUsesNoWorld", Rules::pureUsesNoWorld, "Impure"),
                rule("pureAsksNoClock", Rules::pureAsksNoClock, "Impure"),
                rule("pureAsksNoClock", Rules::pureAsksNoClock, "ClockMachine"),
                rule("pureHasNoSynchronizedMethods", Rules::pureHasNoSynchronizedMethods, "Impure"),
                rule("pureTakesNoMonitors", Rules::pureTakesNoMonitors, "Impure"),
                rule("pureHasNoVolatileFields", Rules::pureHasNoVolatileFields, "Impure"),
                rule("pureWalksNoHashTables", Rules::pureWalksNoHashTables, "Impure"),
                rule("recipesDoNotSynchronize", Rules::recipesDoNotSynchronize, "RecipeThatSynchronizes"),
                rule("nettyStaysAtTheEdge", Rules::nettyStaysAtTheEdge, "ApiThatExposes"),
                rule("buffersStayInside", Rules::buffersStayInside, "ApiThatExposes"),
                rule("recipesUseTheApi", Rules::recipesUseTheApi, "RecipeThatKnowsTheServer"),
                rule("testingUsesTheApi", Rules::testingUsesTheApi, "TestingThatKnowsTheTree"),
                rule("apiExposesApi", Rules::apiExposesApi, "ApiThatExposes"),
                rule("apiExposesApi", Rules::apiExposesApi, "unpromised mentions"),
                rule("packagesFormNoCycles", Rules::packagesFormNoCycles, "fixture.client"),
                rule("zabDoesNotKnowTheTree", Rules::zabDoesNotKnowTheTree, "ZabThatKnowsTheTree"),
                rule("treeDoesNotKnowZab", Rules::treeDoesNotKnowZab, "TreeThatKnowsFiles"),
                rule("monitoringDecidesNothing", Rules::monitoringDecidesNothing, "ServerThatAsksMonitoring"),
                rule("onlyConfigurationReadsTheEnvironment", Rules::onlyConfigurationReadsTheEnvironment, "Impure"),
                rule("onlyMainExits", Rules::onlyMainExits, "Impure"),
                rule("nothingUsesTheDefaultLocale", Rules::nothingUsesTheDefaultLocale, "Impure"),
                rule("publicMethodsNameTheirErrors", Rules::publicMethodsNameTheirErrors, "Impure"));
    }

    private static Arguments rule(String name, Function<PackageMap, ArchRule> rule, String breaker) {
        return Arguments.of(name, rule, breaker);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rules")
    void productKeeps(String name, Function<PackageMap, ArchRule> rule, String breaker) {
        rule.apply(new PackageMap("dev.baton")).check(PRODUCT);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rules")
    void fixtureBreaks(String name, Function<PackageMap, ArchRule> rule, String breaker) {
        var result = rule.apply(new PackageMap(FIXTURES)).evaluate(fixtures);
        assertThat(result.hasViolation()).isTrue();
        assertThat(result.getFailureReport().getDetails()).anyMatch(detail -> detail.contains(breaker));
    }

    @Test
    void everyRuleIsTested() {
        List<String> declared = Arrays.stream(Rules.class.getDeclaredMethods())
                .filter(method -> method.getReturnType() == ArchRule.class)
                .filter(method -> !java.lang.reflect.Modifier.isPrivate(method.getModifiers()))
                .map(java.lang.reflect.Method::getName)
                .toList();
        assertThat(rules().map(arguments -> (String) arguments.get()[0]).distinct())
                .containsExactlyInAnyOrderElementsOf(declared);
    }

    /**
     * Ensures that there is only one parser per storage format. A new class that reads a format must use that parser,
     * and must be added to this test.
     */
    @Test
    void theParsersOfLogAndSnapshotHaveTheseCallers() {
        assertThat(usersOf("dev.baton.server.file.LogFiles"))
                .containsExactly("FileStorage", "HistoryRewriter", "Recovery", "StoredHistory");
        assertThat(usersOf("dev.baton.server.file.LogTail")).containsExactly("LogFiles");
        assertThat(usersOf("dev.baton.server.tree.SnapshotParser")).containsExactly("QuorumPort", "SnapshotReader");
    }

    /**
     * Checks that the storage accesses files only in ways that the simulator can intercept. {@code FileStorage} reads
     * status information for operators directly, and the simulator does not run the other listed classes.
     */
    @Test
    void theStorageUsesFilesThroughTheOpener() {
        assertThat(PRODUCT.getPackage("dev.baton.server.file").getClasses())
                .filteredOn(type -> type.getMethodCallsFromSelf().stream()
                        .anyMatch(call -> call.getTargetOwner().isEquivalentTo(Files.class)
                                || call.getTargetOwner().isEquivalentTo(FileChannel.class)
                                        && call.getName().equals("open")))
                .extracting(JavaClass::getSimpleName)
                .containsOnly("FileOpener", "DirLock", "FileStorage", "ConfigFiles", "ConfigText", "SessionSecret");
    }

    /**
     * The ensemble configuration is parsed only where its text enters the program. All other code must pass the parsed
     * value around.
     */
    @Test
    void theConfigurationIsParsedOnlyWhereTextEnters() {
        assertThat(PRODUCT.get(EnsembleConfig.class)
                        .getMethod("parse", String.class)
                        .getAccessesToSelf())
                .extracting(access -> access.getOriginOwner().getSimpleName())
                .containsOnly(
                        "ConfigFiles",
                        "EnsembleFile",
                        "SrvrView",
                        "Notification",
                        "LogEntry",
                        "ConfigZnode",
                        "ReconfigParser",
                        "ServerOptions",
                        "Restore");
    }

    /** On many Macs, that call takes five seconds. {@code LocalHost} has the name without a lookup. */
    @Test
    void nothingResolvesTheNameOfThisMachine() {
        noClasses().should().callMethod(InetAddress.class, "getLocalHost").check(PRODUCT);
    }

    /** Returns the top-level classes of the server that call a class, in alphabetical order. */
    private static List<String> usersOf(String name) {
        return PRODUCT.get(name).getAccessesToSelf().stream()
                .map(access -> access.getOriginOwner().getName().replaceFirst("\\$.*", ""))
                .filter(user -> user.startsWith("dev.baton.server.") && !user.equals(name))
                .map(user -> user.substring(user.lastIndexOf('.') + 1))
                .distinct()
                .sorted()
                .toList();
    }

    /** Guards against the rules passing only because they found no classes to check. */
    @Test
    void theProductIsThere() {
        assertThat(PRODUCT.contain("dev.baton.wire.op.OpCode")).isTrue();
        assertThat(PRODUCT.contain("dev.baton.client.BatonClient")).isTrue();
        assertThat(PRODUCT.contain("dev.baton.server.tree.DataTree")).isTrue();
        assertThat(PRODUCT.contain("dev.baton.testing.containers.BatonContainer"))
                .isTrue();
        assertThat(PRODUCT.size()).isGreaterThan(200);
        assertThat(PRODUCT.stream()
                        .noneMatch(type -> type.getName().contains(".integration.")
                                || type.getName().contains(".harness.")))
                .isTrue();
    }
}
