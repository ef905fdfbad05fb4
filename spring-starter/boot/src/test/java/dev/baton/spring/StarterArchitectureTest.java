package dev.baton.spring;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.constructors;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.InternalApi;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;

/**
 * Checks the architecture of this module. It uses only API packages, few packages use an optional library, and
 * configurations follow the conventions of Spring Boot.
 */
class StarterArchitectureTest {
    private static final JavaClasses STARTER = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/"))
            .importPackages("dev.baton.spring");

    /** Optional libraries, and the only packages that may depend on them. */
    private static final Map<String, List<String>> OPTIONAL = Map.ofEntries(
            Map.entry("dev.baton.server..", List.of("embedded")),
            Map.entry("io.micrometer.core..", List.of("metrics", "config", "lock", "job", "queue")),
            Map.entry("org.springframework.integration..", List.of("lock", "leader")),
            Map.entry(
                    "org.springframework.transaction..",
                    List.of("intercept", "transaction", "lock", "fence", "queue", "jdbc")),
            Map.entry("org.springframework.jdbc..", List.of("fence", "queue", "jdbc")),
            Map.entry("org.springframework.boot.jdbc..", List.of("fence")),
            Map.entry("io.r2dbc..", List.of("fence")),
            Map.entry("org.springframework.orm..", List.of("fence", "transaction")),
            Map.entry("jakarta.persistence..", List.of("fence", "transaction")),
            Map.entry("org.springframework.boot.actuate..", List.of("actuator")),
            Map.entry("net.javacrumbs.shedlock..", List.of("shedlock")),
            Map.entry("org.springframework.test..", List.of("transaction", "test")),
            Map.entry("dev.baton.testing..", List.of("testcontainers", "test")),
            Map.entry("org.testcontainers..", List.of("testcontainers")),
            Map.entry("org.springframework.boot.testcontainers..", List.of("testcontainers")),
            Map.entry("org.springframework.boot.docker.compose..", List.of("compose")),
            Map.entry("org.springframework.cloud..", List.of("config", "discovery")),
            Map.entry("kotlin..", List.of("intercept")),
            Map.entry("kotlinx..", List.of("intercept")),
            Map.entry("reactor..", List.of("intercept", "lock", "leader", "discovery", "transaction")));

    @Test
    void findsTheClassesOfTheStarter() {
        assertThat(STARTER.contain("dev.baton.spring.autoconfigure.BatonAutoConfiguration"))
                .isTrue();
        assertThat(STARTER.contain("dev.baton.spring.TestServer")).isFalse();
    }

    @Test
    void onlyTheApiIsUsed() {
        String[] api = {
            "dev.baton.spring..",
            "dev.baton.client",
            "dev.baton.client.cache",
            "dev.baton.client.error",
            "dev.baton.bindings.jdbc",
            "dev.baton.bindings.jdbc.internal.databases", // exported to the starter
            "dev.baton.bindings.jdbc.internal.fence", // exported to the starter
            "dev.baton.bindings.json.internal", // exported to the starter
            "dev.baton.bindings.metrics",
            "dev.baton.client.event",
            "dev.baton.client.internal.recipe", // exported to the starter
            "dev.baton.client.stream",
            "dev.baton.recipes",
            "dev.baton.recipes.config",
            "dev.baton.recipes.discovery",
            "dev.baton.recipes.group",
            "dev.baton.recipes.internal.json", // exported to the starter
            "dev.baton.recipes.internal.starter", // exported to the starter
            "dev.baton.recipes.leader",
            "dev.baton.recipes.lock",
            "dev.baton.recipes.queue",
            "dev.baton.recipes.scheduler",
            "dev.baton.server",
            "dev.baton.server.options",
            "dev.baton.testing",
            "dev.baton.testing.containers",
            "dev.baton.data"
        };
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("dev.baton..")
                        .and(not(resideInAnyPackage(api)))
                        .and(not(type(SafeLogger.class))))
                .check(STARTER);
        // SafeLogger keeps each message on one line.
        noClasses().should().dependOnClassesThat(type(LoggerFactory.class)).check(STARTER);
        noClasses().should().dependOnClassesThat(resideInAPackage("io.netty..")).check(STARTER);
    }

    /** The API check would not notice if a change of the internal type broke the callers of such a member. */
    @Test
    void onlyInternalMembersExposeInternalTypes() {
        assertThat(STARTER.stream()
                        .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC) && !isInternal(type))
                        .filter(type -> !type.getPackageName()
                                .matches(".*\\.(actuator|config|intercept|jdbc|test|transaction)"))
                        .flatMap(type -> type.getMembers().stream()))
                .filteredOn(member -> member.getModifiers().contains(JavaModifier.PUBLIC))
                .filteredOn(member -> member.getAllInvolvedRawTypes().stream().anyMatch(type -> isInternal(type)))
                .isNotEmpty()
                .allMatch(member -> member.isAnnotatedWith(InternalApi.class));
    }

    private static boolean isInternal(JavaClass type) {
        return type.isAnnotatedWith(InternalApi.class)
                || type.getEnclosingClass().filter(outer -> isInternal(outer)).isPresent();
    }

    @Test
    void onlyFewPackagesUseAnOptionalLibrary() {
        OPTIONAL.forEach((library, users) -> {
            String[] packages = users.stream()
                    .map(user -> "dev.baton.spring." + user + "..")
                    .toArray(String[]::new);
            noClasses()
                    .that(not(resideInAnyPackage(packages)))
                    .should()
                    .dependOnClassesThat(resideInAPackage(library))
                    .check(STARTER);
            assertThat(STARTER.stream()
                            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                            .anyMatch(used -> resideInAPackage(library).test(used.getTargetClass())))
                    .as("%s is used, so the rule bites", library)
                    .isTrue();
        });
    }

    /**
     * The starter must use {@code RecipeContext} instead of the JDK's process-wide threads. The JDK's timer thread
     * never exits and keeps the class loader of its first user, and the common pool runs user code with the system
     * class loader.
     */
    @Test
    void nothingRunsOnTheProcessWideThreadsOfTheJdk() {
        DescribedPredicate<JavaMethodCall> usesThem = DescribedPredicate.describe("uses a thread of the JDK", call -> {
            boolean hasExecutor = call.getTarget().getRawParameterTypes().stream()
                    .anyMatch(type -> type.isEquivalentTo(Executor.class));
            return call.getTargetOwner().getSimpleName().matches("CompletableFuture|CompletionStage")
                    && (call.getName().matches("delayedExecutor|orTimeout|completeOnTimeout")
                            || (call.getName().endsWith("Async") && !hasExecutor));
        });
        noClasses().should().callMethodWhere(usesThem).check(STARTER);
    }

    /** On many Macs, that call would delay the application's startup by five seconds. */
    @Test
    void nothingResolvesTheNameOfThisMachine() {
        noClasses().should().callMethod(InetAddress.class, "getLocalHost").check(STARTER);
    }

    /** Features know only the shared packages, and only the actuator endpoint knows features. */
    @Test
    void featuresAreIndependent() {
        for (String feature : List.of("config", "discovery", "fence", "job", "leader", "lock", "queue", "shedlock")) {
            String own = "dev.baton.spring." + feature;
            noClasses()
                    .that(not(resideInAnyPackage(own, "dev.baton.spring.actuator")))
                    .should()
                    .dependOnClassesThat(resideInAPackage(own))
                    .check(STARTER);
        }
    }

    /** Applications in one JVM, such as the cached contexts of tests, must not affect each other. */
    @Test
    void stateBelongsToAnApplication() throws IllegalAccessException {
        List<String> mutable = new ArrayList<>();
        for (JavaClass type : STARTER) {
            for (JavaField declared : type.getFields()) {
                if (declared.getModifiers().contains(JavaModifier.STATIC)) {
                    Field field = declared.reflect();
                    field.setAccessible(true);
                    if (!Modifier.isFinal(field.getModifiers()) || isContainerOfState(field.get(null))) {
                        mutable.add(type.getSimpleName() + "." + field.getName());
                    }
                }
            }
        }
        assertThat(mutable).containsExactly("LeaseScope.CURRENT");
    }

    private static boolean isContainerOfState(Object value) {
        String type = value == null ? "" : value.getClass().getName();
        return value instanceof ThreadLocal
                || type.startsWith("java.util.concurrent.")
                || ((value instanceof Map || value instanceof Collection) && !type.contains("Immutable"));
    }

    @Test
    void packagesFormNoCycles() {
        slices().matching("dev.baton.spring.(*)..").should().beFreeOfCycles().check(STARTER);
    }

    @Test
    void configurationsFollowTheConventionsOfSpringBoot() throws IOException {
        classes()
                .that()
                .areAnnotatedWith(AutoConfiguration.class)
                .should()
                .haveModifier(JavaModifier.FINAL)
                .andShould()
                .bePublic()
                .check(STARTER);
        constructors()
                .that()
                .areDeclaredInClassesThat()
                .areAnnotatedWith(AutoConfiguration.class)
                .should()
                .bePackagePrivate()
                .check(STARTER);
        assertThat(imported())
                .isSorted()
                .containsExactlyInAnyOrderElementsOf(STARTER.stream()
                        .filter(type -> type.isAnnotatedWith(AutoConfiguration.class))
                        .map(JavaClass::getName)
                        .toList());
    }

    private static List<String> imported() throws IOException {
        String file = "/META-INF/spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports";
        try (InputStream in = StarterArchitectureTest.class.getResourceAsStream(file)) {
            assertThat(in).isNotNull();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }
}
