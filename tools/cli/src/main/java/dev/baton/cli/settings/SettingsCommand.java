package dev.baton.cli.settings;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.client.BatonClient;
import dev.baton.client.error.NoAuthException;
import dev.baton.recipes.config.ConfigRefusedException;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.config.ConfigVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Publishes, lists, shows and rolls back the versions of a {@link ConfigStore}. */
@Command(
        name = "settings",
        description = {
            "Publishes and rolls back application configuration.",
            "Applications read the versions with a ConfigStore, or with spring.config.import=baton:PATH."
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "",
            "Examples:",
            "  baton settings publish /settings/shop shop.tax=19 --reason 'New tax rate'",
            "  baton settings list /settings/shop",
            "  baton settings rollback /settings/shop 6"
        })
public final class SettingsCommand {
    private static final String PATH_HELP = "The path of the configuration.";
    private static final String AUTHOR_HELP = "The author to record in the history. Default: the current user.";
    private static final String NO_WAIT_HELP = "Do not wait for the running instances to accept the version.";
    private static final Set<String> CHILDREN_OF_A_STORE = Set.of("current", "versions", "acks");

    private final BatonCommand baton;

    @Spec
    private @Nullable CommandSpec spec;

    public SettingsCommand(BatonCommand baton) {
        this.baton = baton;
    }

    @Command(
            name = "publish",
            description = {
                "Publishes a new version. Keys that you do not specify keep their values.",
                "Waits for the running instances. If one refuses the version, restores the previous one and fails."
            },
            footer = {
                "",
                "Example:",
                "  baton settings publish /settings/shop --file shop.yaml --replace --reason 'Release 7'"
            })
    int publish(
            @Parameters(index = "0", paramLabel = "PATH", description = PATH_HELP) String path,
            @Parameters(index = "1..*", paramLabel = "KEY=VALUE", description = "New values. They override the file.")
                    @Nullable
                    Map<String, String> values,
            @Option(names = "--file", paramLabel = "FILE", description = "Read values from a YAML or properties file.")
                    @Nullable
                    Path file,
            @Option(
                            names = "--profile",
                            paramLabel = "NAME",
                            description = "Read only the file's sections for this Spring profile.")
                    @Nullable
                    String profile,
            @Option(names = "--no-profile", description = "Read only the file's sections that have no profile.")
                    boolean noProfile,
            @Option(names = "--remove", paramLabel = "KEY", description = "Remove a key. Can be repeated.") @Nullable
                    List<String> removed,
            @Option(names = "--replace", description = "Remove all keys that this command does not set.")
                    boolean replace,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            required = true,
                            description = "The reason to record in the history.")
                    String reason,
            @Option(names = "--author", paramLabel = "NAME", description = AUTHOR_HELP) @Nullable String author,
            @Option(names = "--no-wait", description = NO_WAIT_HELP) boolean noWait)
            throws IOException, InterruptedException {
        if ((profile != null && noProfile) || (file == null && (profile != null || noProfile))) {
            throw new CommandException(
                    ExitCode.USAGE, "Options --profile and --no-profile need --file, and are mutually exclusive.");
        }
        Map<String, String> fromFile = file == null
                ? Map.of()
                : new ProfileSelection(baton, path, file, argumentsToRepeat()).values(profile, noProfile);
        Map<String, String> changes = new TreeMap<>(fromFile);
        changes.putAll(Objects.requireNonNullElse(values, Map.of()));
        if (changes.isEmpty() && (removed == null || replace)) {
            String remedy = file == null ? ". Add KEY=VALUE or --file." : " in " + file + ".";
            throw new CommandException(ExitCode.USAGE, "There are no values to publish" + remedy);
        }
        ConfigUpdate update = replace
                ? ConfigUpdate.replaceAll(changes, authorOr(author), reason)
                : ConfigUpdate.of(changes, authorOr(author), reason);
        refusePlainSubtree(path);
        ConfigStore store = ConfigStore.on(baton.client(), path);
        Set<String> obsolete = new TreeSet<>(Objects.requireNonNullElse(removed, List.of()));
        store.current().values().keySet().stream()
                .filter(SettingsFile.replacedBy(fromFile.keySet()))
                .filter(key -> !changes.containsKey(key))
                .forEach(obsolete::add);
        ConfigUpdate complete = update.withRemoved(obsolete.toArray(String[]::new));
        return new Publication(baton, path, authorOr(author)).run(to -> to.publish(complete), !noWait);
    }

    /** Returns the arguments of the running {@code publish}, except for the path, the file and the global options. */
    private List<String> argumentsToRepeat() {
        CommandSpec publish = Objects.requireNonNull(
                        Objects.requireNonNull(spec).subcommands().get("publish"))
                .getCommandSpec();
        List<String> words =
                new ArrayList<>(publish.positionalParameters().get(1).originalStringValues());
        for (OptionSpec option : publish.options()) {
            String name = option.longestName();
            if (!option.inherited() && !name.equals("--file")) {
                for (String value : option.originalStringValues()) {
                    if (option.typeInfo().isBoolean()) {
                        words.add(value.equals("true") ? name : name + "=" + value);
                    } else {
                        words.addAll(List.of(name, value));
                    }
                }
            }
        }
        return words;
    }

    /**
     * Fails if the path holds ordinary znodes instead of a versioned configuration store. Publishing there would break
     * applications: those that import the znodes as properties would lose them all, and those that import the path as
     * one document would ignore the new version.
     */
    private void refusePlainSubtree(String path) throws InterruptedException {
        String prefix = path.equals("/") ? path : path + "/";
        List<String> versions = childrenOf(prefix + "versions");
        boolean published = versions.stream().anyMatch(name -> name.matches("\\d{10}"));
        // Treat the path as unused if it has only the store's own znodes, without data. Subscribers and interrupted
        // publications leave those behind.
        boolean unused = versions.isEmpty()
                && CHILDREN_OF_A_STORE.containsAll(childrenOf(path))
                && !hasData(path)
                && !hasData(prefix + "acks");
        if (!published && !unused) {
            throw new CommandException(
                    ExitCode.FAILED,
                    path + " contains ordinary znodes, not published versions. Choose a"
                            + " new path, or change its znodes with 'baton set'.");
        }
    }

    private List<String> childrenOf(String path) throws InterruptedException {
        BatonClient client = baton.client();
        return client.exists(path).isEmpty()
                ? List.of()
                : client.getChildren(path).names();
    }

    private boolean hasData(String path) throws InterruptedException {
        return baton.client().exists(path).filter(stat -> stat.dataLength() > 0).isPresent();
    }

    @Command(
            name = "list",
            description = "Lists the most recent versions, oldest first.",
            footer = {"", "Example:", "  baton settings list /settings/shop --last 5"})
    int list(
            @Parameters(paramLabel = "PATH", description = PATH_HELP) String path,
            @Option(
                            names = "--last",
                            paramLabel = "COUNT",
                            defaultValue = "20",
                            description = "Number of versions to list. Default: 20.")
                    int last)
            throws InterruptedException {
        if (last < 1) {
            throw new CommandException(ExitCode.USAGE, "Option --last must be at least 1.");
        }
        ConfigStore store = ConfigStore.on(baton.client(), path);
        long active = store.current().number();
        if (active == 0) {
            throw nothingPublished(path);
        }
        List<Long> numbers = store.versionNumbers();
        List<ConfigVersion> versions = new ArrayList<>();
        int exitCode = ExitCode.OK;
        for (long number : numbers.subList(Math.max(0, numbers.size() - last), numbers.size())) {
            try {
                versions.add(store.version(number));
            } catch (NoAuthException | ConfigRefusedException e) {
                baton.output()
                        .printNote("Cannot read version " + number + ": "
                                + Printer.oneLine(String.valueOf(e.getMessage())));
                exitCode = ExitCode.of(e);
            }
        }
        Optional<String> refusals = refusals(store, active);
        String activeState = refusals.isPresent() ? "active, refused" : "active";
        Table<ConfigVersion> table = new Table<ConfigVersion>()
                .column("VERSION", "version", ConfigVersion::number)
                .column(
                        "STATE",
                        "state",
                        one -> one.number() == active ? "active" : null,
                        one -> one.number() == active ? activeState : "-")
                .column(
                        "PUBLISHED",
                        "published",
                        one -> Instant.ofEpochMilli(one.publishedAtMillis()).toString())
                .column("AUTHOR", "author", ConfigVersion::author)
                .column("REASON", "reason", ConfigVersion::reason)
                .field("refusals", one -> one.number() == active ? refusals.orElse(null) : null);
        baton.printer().print(table, versions);
        refusals.ifPresent(reasons -> printRefusals(active, reasons));
        if (numbers.size() > last) {
            baton.output()
                    .printNote("Showing " + last + " of " + numbers.size() + " versions. Use --last to show more.");
        }
        return exitCode;
    }

    @Command(
            name = "show",
            description = "Shows the values of a version.",
            footer = {"", "Example:", "  baton settings show /settings/shop 6"})
    int show(
            @Parameters(index = "0", paramLabel = "PATH", description = PATH_HELP) String path,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "VERSION",
                            description = "Default: the active version.")
                    @Nullable
                    Long number)
            throws InterruptedException {
        ConfigStore store = ConfigStore.on(baton.client(), path);
        ConfigVersion version = number == null ? store.current() : store.version(number);
        if (version.equals(ConfigVersion.NONE)) {
            throw nothingPublished(path);
        }
        Table<Map.Entry<String, String>> table = new Table<Map.Entry<String, String>>()
                .column("KEY", "key", Map.Entry::getKey)
                .column("VALUE", "value", Map.Entry::getValue);
        baton.printer().print(table, List.copyOf(version.values().entrySet()));
        refusals(store, version.number()).ifPresent(reasons -> printRefusals(version.number(), reasons));
        return ExitCode.OK;
    }

    @Command(
            name = "rollback",
            description = "Publishes the values of an earlier version as a new version.",
            footer = {"", "Example:", "  baton settings rollback /settings/shop 6"})
    int rollback(
            @Parameters(index = "0", paramLabel = "PATH", description = PATH_HELP) String path,
            @Parameters(index = "1", paramLabel = "VERSION", description = "The version to roll back to.") long number,
            @Option(names = "--reason", paramLabel = "TEXT", description = "The reason to record in the history.")
                    @Nullable
                    String reason,
            @Option(names = "--author", paramLabel = "NAME", description = AUTHOR_HELP) @Nullable String author,
            @Option(names = "--no-wait", description = NO_WAIT_HELP) boolean noWait)
            throws InterruptedException {
        String why = Objects.requireNonNullElse(reason, "Roll back to version " + number);
        return new Publication(baton, path, authorOr(author))
                .run(to -> to.rollback(number, authorOr(author), why), !noWait);
    }

    /** Returns why running instances refuse a version, if any do. */
    private Optional<String> refusals(ConfigStore store, long number) throws InterruptedException {
        try {
            return Publication.refusals(store.awaitApplied(number, 0, Duration.ofMillis(1)));
        } catch (ConfigRefusedException notActive) {
            return Optional.empty();
        } catch (NoAuthException e) {
            baton.output()
                    .printNote("Cannot tell whether instances refuse version " + number + ": "
                            + Printer.oneLine(String.valueOf(e.getMessage())));
            return Optional.empty();
        }
    }

    private void printRefusals(long number, String reasons) {
        baton.output().printNote("Version " + number + " is refused by " + reasons);
    }

    private static CommandException nothingPublished(String path) {
        return new CommandException(ExitCode.NO_ZNODE, "No version is published at " + path + ".");
    }

    private static String authorOr(@Nullable String author) {
        return author != null ? author : ProcessHandle.current().info().user().orElse("unknown");
    }
}
