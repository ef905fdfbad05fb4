package dev.baton.integration.architecture;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasName;
import java.util.List;
import java.util.stream.Stream;

/**
 * Names the packages to which each rule applies, below either the real root package or that of the fixtures.
 *
 * @param root the package that plays the role of {@code dev.baton}
 */
record PackageMap(String root) {
    /** Packages of the server without I/O, threads and clocks. */
    private static final List<String> SERVER_CORE = List.of(
            "zab",
            "quorum",
            "health",
            "monitoring",
            "stats",
            "ensemble",
            "op",
            "prepare",
            "tree",
            "watch",
            "session",
            "auth",
            "txn",
            "storage",
            "statemachine",
            "verify");

    /** Packages of the server with I/O, threads or clocks. */
    private static final List<String> SERVER_WORLD = List.of(
            "net",
            "driver",
            "file",
            "backup",
            "config",
            "console",
            "main",
            "admin",
            "metrics",
            "internal",
            "options",
            "runtime",
            "start");

    String[] all(List<String> names) {
        return names.stream().map(name -> root + "." + name).toArray(String[]::new);
    }

    String[] wire() {
        return all(List.of("wire..", "data.."));
    }

    String[] client() {
        return all(List.of("client.."));
    }

    String[] recipes() {
        return all(List.of("recipes.."));
    }

    String[] server() {
        return all(List.of("server.."));
    }

    String[] testing() {
        return all(List.of("testing.."));
    }

    String[] serverCore() {
        return all(SERVER_CORE.stream().map(name -> "server." + name + "..").toList());
    }

    /** Returns the packages of the runnable server and of its embedding API. */
    String[] serverWorld() {
        return all(Stream.concat(Stream.of("server"), SERVER_WORLD.stream().map(name -> "server." + name + ".."))
                .toList());
    }

    /**
     * Matches the classes that must not use threads, clocks, I/O or random numbers: certain whole packages, and the
     * state machines and rules in each recipe's package, including their nested classes.
     */
    DescribedPredicate<JavaClass> pure() {
        return JavaClass.Predicates.resideInAnyPackage(purePackages())
                .and(JavaClass.Predicates.resideOutsideOfPackages(all(List.of("wire.certificate..", "wire.host"))))
                .or(member().and(HasName.Predicates.nameMatching(".*(Machine|\\.Cron|\\.StickyAssignment)(\\$.*)?")))
                .or(
                        member().and(
                                        HasName.Predicates.nameMatching(
                                                ".*\\.delivery\\.(Item|Recipient|Command|Conditions|ItemChooser|WaitingLine|ClaimWindow|SessionShare)(\\$.*)?")));
    }

    private String[] purePackages() {
        return all(Stream.concat(
                        Stream.of(
                                "wire..",
                                "data..",
                                "client.session..",
                                "client.mirror..",
                                "recipes.internal.statemachine.."),
                        SERVER_CORE.stream().map(name -> "server." + name + ".."))
                .toList());
    }

    /**
     * Returns the packages that may use Netty: the client's and the server's networking code, the server's event loop,
     * and fault injection for tests.
     */
    String[] netty() {
        return all(List.of("client.transport..", "server.net..", "server.driver..", "server.internal", "testing"));
    }

    /**
     * Returns the packages of the protocol's value types. The API may expose these types, although they contain
     * encoding logic.
     */
    String[] vocabulary() {
        return all(List.of("data"));
    }

    /** Returns the packages whose types only the {@code @InternalApi} members of the API may expose. */
    String[] internalVocabulary() {
        return all(List.of("server.ensemble"));
    }

    /** Returns the packages that applications may use. */
    String[] api() {
        return all(List.of(
                "client",
                "client.error",
                "client.event",
                "client.cache",
                "client.stream",
                "recipes",
                "recipes.lock",
                "recipes.leader",
                "recipes.barrier",
                "recipes.queue",
                "recipes.atomic",
                "recipes.discovery",
                "recipes.group",
                "recipes.scheduler",
                "recipes.node",
                "recipes.config",
                "server",
                "server.options",
                "testing",
                "testing.containers",
                "testing.history"));
    }

    /** Returns the packages that the client's module exports to the recipes: the API and the hooks. */
    String[] clientForRecipes() {
        return all(List.of(
                "client", "client.error", "client.event", "client.cache", "client.stream", "client.internal.."));
    }

    /** Returns the server's internal packages that the test kit uses: the hooks for faults, and the member list. */
    String[] serverHooks() {
        return all(List.of("server.internal", "server.ensemble"));
    }

    /** Returns the packages that read the environment of the process. */
    String[] configuration() {
        return all(List.of("server.config..", "client.config..", "cli.config..", "testing.containers", "wire.host"));
    }

    String[] main() {
        return all(List.of("server.main..", "cli.main.."));
    }

    /** Matches the classes below the root package. */
    DescribedPredicate<JavaClass> member() {
        return JavaClass.Predicates.resideInAPackage(root + "..")
                .and(JavaClass.Predicates.resideOutsideOfPackage(root + ".shaded.."));
    }
}
