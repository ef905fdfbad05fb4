package dev.baton.integration.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * The rules of {@code ARCHITECTURE.md}. Each rule accepts any {@link PackageMap}, so that a fixture can prove that the
 * rule finds violations.
 */
final class Rules {
    /** The exceptions to rule 9, which {@code docs/design/recipes.md} explains. */
    private static final Set<String> SHARED_BETWEEN_THREADS = Set.of(
            // A lease and its listeners must not depend on the event loop.
            "HeldNode",
            "CohortHandle",
            "CompositeHandle",
            "WorkItem",
            "LeaseWatchdog",
            "Listeners",
            "LeaderEvents",
            // These classes run user code on separate threads, and may interrupt it.
            "TaskContext",
            "LeaderTaskRunner",
            "WorkQueueConsumer",
            // These classes can complete a call directly on the caller's thread.
            "CohortLock",
            "LoadBalancer",
            "IdAllocator",
            "ServiceRegistration",
            "RegistrationHealthMonitor",
            // This class writes to a file.
            "LastKnownFile");

    private static final Set<String> CLOCKS_AND_CHANCE = Set.of(
            "java.lang.System.nanoTime",
            "java.lang.System.currentTimeMillis",
            "java.lang.System.identityHashCode",
            "java.lang.Object.hashCode",
            "java.lang.Math.random",
            "java.util.UUID.randomUUID",
            "java.time.Instant.now",
            "java.time.LocalDateTime.now",
            "java.time.Clock.systemUTC",
            "java.time.Clock.systemDefaultZone");
    private static final Set<String> ENVIRONMENT = Set.of(
            "java.lang.System.getProperty",
            "java.lang.System.getProperties",
            "java.lang.System.getenv",
            "java.lang.Integer.getInteger",
            "java.lang.Long.getLong",
            "java.lang.Boolean.getBoolean");
    private static final Set<String> EXITS =
            Set.of("java.lang.System.exit", "java.lang.Runtime.exit", "java.lang.Runtime.halt");

    /** The methods that use the default locale unless they get one. */
    private static final Set<String> LOCALIZED = Set.of(
            "java.lang.String.format",
            "java.lang.String.formatted",
            "java.lang.String.toLowerCase",
            "java.lang.String.toUpperCase",
            "java.io.PrintStream.format",
            "java.io.PrintStream.printf",
            "java.io.PrintWriter.format",
            "java.io.PrintWriter.printf",
            "java.text.DecimalFormat.<init>",
            "java.text.MessageFormat.format",
            "java.text.NumberFormat.getInstance",
            "java.text.SimpleDateFormat.<init>",
            "java.time.format.DateTimeFormatter.ofPattern");

    private Rules() {}

    /** Rule 1: wire uses no other module. */
    static ArchRule wireKnowsNobody(PackageMap packages) {
        return arrow(packages, packages.wire(), packages.wire());
    }

    /** Rule 1: of the other modules, the client uses only wire. */
    static ArchRule clientKnowsWire(PackageMap packages) {
        return arrow(packages, packages.client(), concat(packages.wire(), packages.client()));
    }

    /** Rule 1: recipes use the client and wire. */
    static ArchRule recipesKnowTheClient(PackageMap packages) {
        return arrow(packages, packages.recipes(), concat(packages.wire(), packages.client(), packages.recipes()));
    }

    /** Rule 1: the server's core uses only wire. */
    static ArchRule serverCoreKnowsWire(PackageMap packages) {
        return arrow(packages, packages.serverCore(), concat(packages.wire(), packages.serverCore()));
    }

    /** Rule 1: the runnable server uses its core and wire. */
    static ArchRule serverKnowsItsCore(PackageMap packages) {
        return arrow(packages, packages.serverWorld(), concat(packages.wire(), packages.server()));
    }

    private static ArchRule arrow(PackageMap packages, String[] from, String[] to) {
        return noClasses()
                .that()
                .resideInAnyPackage(from)
                .should()
                .dependOnClassesThat(packages.member().and(not(resideInAnyPackage(to))))
                .allowEmptyShould(true);
    }

    /** Rule 2: pure classes use no I/O libraries, and nothing that waits, blocks or schedules. */
    static ArchRule pureUsesNoWorld(PackageMap packages) {
        DescribedPredicate<JavaClass> world = describe(
                "are threads, I/O, locks or randomness",
                type -> inPackage(type, "io.netty")
                        || inPackage(type, "org.slf4j")
                        || inPackage(type, "java.net")
                        || inPackage(type, "java.nio.file")
                        || inPackage(type, "java.nio.channels")
                        || isBannedConcurrency(type)
                        || isBannedIo(type)
                        || isBannedUtility(type));
        return noClasses()
                .that(packages.pure())
                .should()
                .dependOnClassesThat(world)
                .allowEmptyShould(true);
    }

    private static boolean isBannedConcurrency(JavaClass type) {
        return inPackage(type, "java.util.concurrent") && !type.getName().equals("java.util.concurrent.TimeUnit");
    }

    /** Returns whether the type does I/O. Exceptions, in-memory streams and serialization marker interfaces do not. */
    private static boolean isBannedIo(JavaClass type) {
        return inPackage(type, "java.io")
                && !type.getName().endsWith("Exception")
                && !type.getName().equals("java.io.ByteArrayInputStream")
                && !type.getName().equals("java.io.Serializable")
                && !type.getName().equals("java.io.Serial");
    }

    private static boolean isBannedUtility(JavaClass type) {
        return Set.of(
                        "java.lang.Thread",
                        "java.lang.ThreadLocal",
                        "java.lang.Runtime",
                        "java.lang.Process",
                        "java.lang.ProcessBuilder",
                        "java.util.Timer",
                        "java.util.Random",
                        "java.util.SplittableRandom",
                        "java.security.SecureRandom")
                .contains(type.getName());
    }

    private static boolean inPackage(JavaClass type, String name) {
        // The client's jar has relocated Netty.
        String original = type.getPackageName().replace("dev.baton.shaded.", "");
        return original.equals(name) || original.startsWith(name + ".");
    }

    /** Rule 2: pure classes use no clocks, random numbers or identity hash codes. */
    static ArchRule pureAsksNoClock(PackageMap packages) {
        return noClasses()
                .that(packages.pure())
                .should()
                .accessTargetWhere(isOneOf(CLOCKS_AND_CHANCE))
                .allowEmptyShould(true);
    }

    /** Rule 2: pure classes have no synchronized methods. */
    static ArchRule pureHasNoSynchronizedMethods(PackageMap packages) {
        return methods()
                .that()
                .areDeclaredInClassesThat(packages.pure())
                .should()
                .notHaveModifier(JavaModifier.SYNCHRONIZED)
                .allowEmptyShould(true);
    }

    /** Rule 2: pure classes have no synchronized blocks. */
    static ArchRule pureTakesNoMonitors(PackageMap packages) {
        return classes().that(packages.pure()).should(new TakesNoMonitor()).allowEmptyShould(true);
    }

    /** Rule 2: pure classes have no volatile fields. */
    static ArchRule pureHasNoVolatileFields(PackageMap packages) {
        return fields().that()
                .areDeclaredInClassesThat(packages.pure())
                .should()
                .notHaveModifier(JavaModifier.VOLATILE)
                .allowEmptyShould(true);
    }

    /** Rule 2: a pure class that creates a hash table does not iterate over maps or sets. */
    static ArchRule pureWalksNoHashTables(PackageMap packages) {
        return classes().that(packages.pure()).should(new WalksNoHashTable()).allowEmptyShould(true);
    }

    /**
     * Rule 9: the state of a recipe is confined to one thread, so it needs no synchronization. A volatile field may
     * publish a value to other threads.
     */
    static ArchRule recipesDoNotSynchronize(PackageMap packages) {
        DescribedPredicate<JavaClass> confined = resideInAnyPackage(packages.recipes())
                .and(not(describe(
                        "are shared between threads",
                        type -> SHARED_BETWEEN_THREADS.contains(
                                type.getName().replaceFirst(".*\\.", "").replaceFirst("\\$.*", "")))));
        return CompositeArchRule.of(classes().that(confined).should(new TakesNoMonitor()))
                .and(methods()
                        .that()
                        .areDeclaredInClassesThat(confined)
                        .should()
                        .notHaveModifier(JavaModifier.SYNCHRONIZED))
                .and(
                        noClasses()
                                .that(confined)
                                .should()
                                .dependOnClassesThat(
                                        describe(
                                                "synchronize threads",
                                                (JavaClass type) -> type.getName()
                                                        .matches(
                                                                "java\\.util\\.concurrent\\.(atomic\\.|locks\\.(Reentrant|Stamped|LockSupport)|Concurrent|CopyOnWrite|Semaphore|CountDownLatch|.*Queue|Executors|.*Pool|Scheduled).*"))))
                .and(noClasses()
                        .that(confined)
                        .should()
                        .callMethodWhere(describe(
                                "a future's default executor",
                                (JavaMethodCall call) -> call.getTargetOwner().isAssignableTo(CompletableFuture.class)
                                        && (call.getName().endsWith("Timeout")
                                                || call.getName().endsWith("Async")
                                                        && call.getTarget().getRawParameterTypes().stream()
                                                                .noneMatch(type ->
                                                                        type.isEquivalentTo(Executor.class))))));
    }

    /** Rule 3: only the packages of sockets and their event loop use Netty. */
    static ArchRule nettyStaysAtTheEdge(PackageMap packages) {
        return noClasses()
                .that(packages.member().and(not(resideInAnyPackage(packages.netty()))))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("..io.netty..")
                .allowEmptyShould(true);
    }

    /** Rule 3: only the packages of sockets have {@code ByteBuf} in their signatures. */
    static ArchRule buffersStayInside(PackageMap packages) {
        return classes()
                .that(packages.member().and(not(resideInAnyPackage(packages.netty()))))
                .should(new ExposesNone(describe("Netty's buffers", type -> inPackage(type, "io.netty.buffer"))))
                .allowEmptyShould(true);
    }

    /** Rule 4: recipes use only the API and the hooks of the client. */
    static ArchRule recipesUseTheApi(PackageMap packages) {
        return noClasses()
                .that()
                .resideInAnyPackage(packages.recipes())
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(packages.client()).and(not(resideInAnyPackage(packages.clientForRecipes()))))
                .allowEmptyShould(true);
    }

    /** Rule 4: the testing module uses only the API, as applications do, and the hooks of client and server. */
    static ArchRule testingUsesTheApi(PackageMap packages) {
        return arrow(
                packages,
                packages.testing(),
                concat(
                        packages.api(),
                        packages.clientForRecipes(),
                        packages.serverHooks(),
                        packages.vocabulary(),
                        packages.testing()));
    }

    /** Rule 5: signatures of the API mention only types of the API. */
    static ArchRule apiExposesApi(PackageMap packages) {
        DescribedPredicate<JavaClass> inner = packages.member()
                .and(not(resideInAnyPackage(packages.api())))
                .and(not(resideInAnyPackage(packages.vocabulary())))
                .and(not(resideInAnyPackage(packages.internalVocabulary())))
                .or(describe(
                        "types of libraries", type -> inPackage(type, "io.netty") || inPackage(type, "org.slf4j")));
        return classes()
                .that()
                .resideInAnyPackage(packages.api())
                .should(new ExposesNone(inner))
                .andShould(ExposesNone.ofInternalApi())
                .allowEmptyShould(true);
    }

    /** Rule 6: packages form no cycles. */
    static ArchRule packagesFormNoCycles(PackageMap packages) {
        return slices().assignedFrom(new SliceAssignment() {
                    @Override
                    public SliceIdentifier getIdentifierOf(JavaClass type) {
                        return packages.member().test(type)
                                ? SliceIdentifier.of(type.getPackageName())
                                : SliceIdentifier.ignore();
                    }

                    @Override
                    public String getDescription() {
                        return "packages of " + packages.root();
                    }
                })
                .should()
                .beFreeOfCycles();
    }

    /** Rule 6: the ZAB packages do not use the data tree. */
    static ArchRule zabDoesNotKnowTheTree(PackageMap packages) {
        return noClasses()
                .that()
                .resideInAnyPackage(packages.all(List.of("server.zab..")))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages.all(List.of("server.tree..")))
                .allowEmptyShould(true);
    }

    /** Rule 6: the data tree does not use the ZAB packages. */
    static ArchRule treeDoesNotKnowZab(PackageMap packages) {
        return noClasses()
                .that()
                .resideInAnyPackage(packages.all(List.of("server.tree..")))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages.all(List.of("server.zab..")))
                .allowEmptyShould(true);
    }

    /** Rule 6: apart from the view for operators, the state machine asks monitoring for nothing but its next deadline. */
    static ArchRule monitoringDecidesNothing(PackageMap packages) {
        DescribedPredicate<JavaClass> monitoring = resideInAnyPackage(packages.all(List.of("server.monitoring")));
        return noClasses()
                .that()
                .resideInAnyPackage(packages.all(List.of("server.statemachine")))
                .and()
                .doNotHaveSimpleName("ServerView")
                .should()
                .accessTargetWhere(describe(
                        "it is a query of monitoring",
                        access -> monitoring.test(access.getTargetOwner())
                                && access.getTarget() instanceof AccessTarget.CodeUnitAccessTarget method
                                && !method.getRawReturnType().isEquivalentTo(void.class)
                                // The second one only formats text for an event.
                                && !Set.of("nextDeadlineNanos", "shortened").contains(method.getName())))
                .allowEmptyShould(true);
    }

    /** Rule 7: only the configuration packages read system properties and environment variables. */
    static ArchRule onlyConfigurationReadsTheEnvironment(PackageMap packages) {
        return noClasses()
                .that(packages.member().and(not(resideInAnyPackage(packages.configuration()))))
                .should()
                .accessTargetWhere(isOneOf(ENVIRONMENT))
                .allowEmptyShould(true);
    }

    /** Rule 7: only the main packages exit the process. */
    static ArchRule onlyMainExits(PackageMap packages) {
        return noClasses()
                .that(packages.member().and(not(resideInAnyPackage(packages.main()))))
                .should()
                .accessTargetWhere(isOneOf(EXITS))
                .allowEmptyShould(true);
    }

    /** Rule 8: no public method declares {@code Exception} or {@code Throwable}. */
    static ArchRule publicMethodsNameTheirErrors(PackageMap packages) {
        return methods()
                .that()
                .arePublic()
                .and()
                .areDeclaredInClassesThat(packages.member())
                .should(new ThrowsNothingGeneral())
                .allowEmptyShould(true);
    }

    /** Rule 12: letter case, digits and separators do not depend on the default locale. */
    static ArchRule nothingUsesTheDefaultLocale(PackageMap packages) {
        return noClasses()
                .that(packages.member())
                .should()
                .accessTargetWhere(isOneOf(LOCALIZED)
                        .and(describe(
                                "has no Locale parameter",
                                access -> !access.getTarget().getFullName().contains("java.util.Locale"))))
                .allowEmptyShould(true);
    }

    private static DescribedPredicate<JavaAccess<?>> isOneOf(Set<String> names) {
        return describe(
                "is one of " + new TreeSet<>(names),
                access -> names.contains(access.getTargetOwner().getName() + "." + access.getName()));
    }

    private static String[] concat(String[]... parts) {
        return Stream.of(parts).flatMap(Stream::of).toArray(String[]::new);
    }
}
