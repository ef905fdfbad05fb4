package dev.baton.benchmarks;

import dev.baton.benchmarks.compare.CompareCommand;
import dev.baton.benchmarks.recipes.RecipesCommand;
import dev.baton.benchmarks.restarts.FleetCommand;
import dev.baton.benchmarks.restarts.RestartsCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code benchmarks.jar}. */
@Command(
        name = "benchmarks",
        mixinStandardHelpOptions = true,
        description = "Measures Baton against Apache ZooKeeper.",
        subcommands = {CompareCommand.class, RecipesCommand.class, RestartsCommand.class, FleetCommand.class})
public final class BenchmarksMain {
    private BenchmarksMain() {}

    public static void main(String[] args) {
        System.setProperty("logback.configurationFile", "benchmarks-logback.xml");
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new BenchmarksMain());
    }
}
