package dev.baton.simulation;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.File;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/**
 * Checks that a run depends on one thread, one clock and one seed. Only the classes that start many runs or processes
 * use real threads and clocks.
 */
class ArchitectureTest {
    private static final JavaClasses SIMULATION = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .withImportOption(location -> !location.contains("/test-classes/"))
            .importPackages("dev.baton.simulation");

    private static final String[] WORLDS = {
        "..simulation.context..",
        "..simulation.net..",
        "..simulation.check..",
        "..simulation.client..",
        "..simulation.explorer..",
        "..simulation.fault.."
    };

    /**
     * The packages that connect the recipes to the simulation. They use production classes, whose calls the class
     * loader redirects into the simulation.
     */
    private static final String[] RECIPES = {"..simulation.instrument..", "..simulation.recipe.."};

    /** The packages that run the production server, and give it a simulated event loop, clock, network and disk. */
    private static final String[] SERVERS = {"..simulation.process..", "..simulation.socket..", "..simulation.disk.."};

    @Test
    void worldsUsePureCodeOnly() {
        noClasses()
                .that()
                .resideInAnyPackage("dev.baton.simulation..")
                .and()
                .resideOutsideOfPackages(RECIPES)
                .and()
                .resideOutsideOfPackages(SERVERS)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.netty..",
                        "org.slf4j..",
                        "dev.baton.client",
                        "dev.baton.client.transport..",
                        "dev.baton.client.cache..",
                        "dev.baton.recipes.internal.contention..",
                        "dev.baton.recipes.internal.node..",
                        "dev.baton.server.net..",
                        "dev.baton.server.file..",
                        "dev.baton.server.driver..")
                .check(SIMULATION);
    }

    @Test
    void worldsKnowNoThreadsFilesOrSockets() {
        noClasses()
                .that()
                .resideInAnyPackage(WORLDS)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "java.util.concurrent..", "java.nio.file..", "java.nio.channels..", "java.net..", "java.time..")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, java.util.Random.class)
                .check(SIMULATION);
    }

    @Test
    void worldsAskNoClock() {
        noClasses()
                .that()
                .resideInAnyPackage(WORLDS)
                .should()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "identityHashCode", Object.class)
                .check(SIMULATION);
    }

    @Test
    void serversHaveNoThreadsFilesOrClocks() {
        noClasses()
                .that()
                .resideInAnyPackage(SERVERS)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.time..")
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(java.util.Random.class, Files.class, File.class)
                .orShould()
                .callMethodWhere(target(name("open")).and(target(owner(resideInAPackage("java.nio.channels..")))))
                .orShould()
                .callMethod(Thread.class, "start")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(System.class, "currentTimeMillis")
                .check(SIMULATION);
    }

    @Test
    void packagesFormNoCycles() {
        slices().matching("dev.baton.simulation.(*)..")
                .should()
                .beFreeOfCycles()
                .check(SIMULATION);
    }
}
