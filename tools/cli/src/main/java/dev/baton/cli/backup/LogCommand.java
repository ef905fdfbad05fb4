package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.backup.LogLines.Line;
import dev.baton.cli.output.OutputFormat;
import dev.baton.cli.output.Printer;
import dev.baton.cli.output.Table;
import dev.baton.server.backup.Change;
import dev.baton.server.backup.Difference;
import dev.baton.server.backup.History;
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows changes in the transaction log. */
@Command(
        name = "log",
        description = "Shows the change history from a transaction log or a backup.",
        footer = {
            "",
            "Examples:",
            "  baton log show --from /var/lib/zookeeper --since 2026-12-20T12:00Z",
            "  baton log blame --from /var/lib/zookeeper /config/timeout",
            "  baton log diff --from /backups/baton-20261220-130000.zip 0x100000007..2026-12-20T12:30Z"
        },
        synopsisSubcommandLabel = "COMMAND")
public final class LogCommand {
    private static final int TEXT_CHARS_MAX = 60;
    private static final int LINES_MAX = 1_000;

    private final BatonCommand baton;

    public LogCommand(BatonCommand baton) {
        this.baton = baton;
    }

    /** Shows the most recent changes. */
    @Command(
            name = "show",
            description = {
                "Shows the most recent changes.",
                "A burst, such as a recursive delete, is collapsed into one line with the command that undoes it."
            },
            footer = {"", "Example:", "  baton log show --from /var/lib/zookeeper --since 15m"})
    int show(
            @Mixin Source source,
            @Option(names = "--since", paramLabel = "TIME", description = Moment.HELP) @Nullable String since,
            @Option(names = "--max", paramLabel = "N", description = "Maximum number of lines. Default: 1000.")
                    @Nullable
                    Integer max,
            @Option(
                            names = "--expand",
                            description = "List every change of a burst. Formats other than table always do.")
                    boolean expand,
            @Parameters(paramLabel = "PATH", arity = "0..1", description = "Limit the output to this subtree.")
                    @Nullable
                    String path)
            throws IOException {
        requireValid(path);
        try (History history = source.open(baton.output().progress())) {
            Predicate<Change> isLater = since == null ? change -> true : Moment.parse(baton, since)::precedes;
            boolean findsBursts = !expand && baton.printer().format() == OutputFormat.TABLE;
            LogLines lines = new LogLines(max == null ? LINES_MAX : max, findsBursts, isLater);
            baton.output().progress().begin("Searching the log");
            history.forEachChangeWithPrevious(0, history.range().lastZxid(), (change, zxidBefore) -> {
                if (path == null || ZnodePath.isWithin(change.path(), path)) {
                    lines.add(change, zxidBefore);
                }
            });
            print(lines, history, source);
        }
        return ExitCode.OK;
    }

    /** Shows all changes to one znode. */
    @Command(
            name = "blame",
            description = "Shows who changed a znode and when, with the data after each change.",
            footer = {"", "Example:", "  baton log blame --from /var/lib/zookeeper /config/timeout"})
    int blame(@Mixin Source source, @Parameters(paramLabel = "PATH") String path) throws IOException {
        requireValid(path);
        try (History history = source.open(baton.output().progress())) {
            LogLines lines = new LogLines(
                    Integer.MAX_VALUE, false, change -> change.path().equals(path));
            baton.output().progress().begin("Searching the log");
            history.forEachChangeWithPrevious(0, history.range().lastZxid(), lines::add);
            return print(lines, history, source) ? ExitCode.OK : ExitCode.NO_ZNODE;
        }
    }

    private static void requireValid(@Nullable String path) {
        if (path != null && !ZnodePath.isValid(path)) {
            throw new CommandException(ExitCode.USAGE, "'" + path + "' is not a valid znode path.");
        }
    }

    /**
     * Prints the matching changes, followed by a note on any that are not shown. Returns whether any change was
     * printed.
     */
    private boolean print(LogLines found, History history, Source source) {
        List<Line> lines = found.finish();
        Table<Line> table = new Table<Line>()
                .column("ZXID", "zxid", line -> BackupCommand.hex(line.first().zxid()))
                .column("TIME", "time", line -> line.first().time())
                .column(
                        "SESSION",
                        "session",
                        line -> BackupCommand.hex(line.first().session()))
                .column(
                        "OPERATION",
                        "operation",
                        line -> line.first().operation().label())
                .column("PATH", "path", Line::path)
                .column(
                        "DATA",
                        "data",
                        line -> text(line.first().data()),
                        line -> line.isBurst()
                                ? describeBurst(line, history, source)
                                : shorten(text(line.first().data())));
        baton.printer().print(table, lines);
        Instant begin = history.range().firstTime();
        if (found.omitted() > 0) {
            baton.output()
                    .printNote(found.omitted() + " earlier changes are not shown. Increase --max, or specify a path.");
        } else if (lines.isEmpty()) {
            baton.output()
                    .printNote("No matching changes. "
                            + (begin == null ? "The log is empty." : "The log begins at " + begin + "."));
        } else if (history.range().snapshotZxid() != 0 && begin != null) {
            baton.output().printNote("The log begins at " + begin + ". For earlier changes, use a backup.");
        }
        if (lines.stream().anyMatch(Line::isBurst)) {
            baton.output()
                    .printNote("An undo also reverts all later changes below its path; check it with --dry-run."
                            + " A pause splits a burst, so look for earlier lines of the same session."
                            + " --expand lists the changes of a burst.");
        }
        return !lines.isEmpty();
    }

    private static String describeBurst(Line burst, History history, Source source) {
        String size = burst.count() + " changes until " + burst.last().time();
        Change first = burst.first();
        if (first.operation() == Change.Operation.CLOSE_SESSION
                || ZnodeLifetime.of(first.owner()) == ZnodeLifetime.EPHEMERAL) {
            return size + " (ephemeral znodes)";
        }
        if (burst.zxidBefore() < history.range().snapshotZxid()) {
            return size + "; reverting them requires an older backup";
        }
        return size + "; to revert: baton undo " + Printer.quoted(burst.path()) + " --at "
                + BackupCommand.hex(burst.zxidBefore()) + " " + source.options();
    }

    private static @Nullable String text(byte @Nullable [] data) {
        return data == null ? null : new String(data, StandardCharsets.UTF_8);
    }

    private static String shorten(@Nullable String text) {
        if (text == null) {
            return "-";
        }
        String line = Printer.oneLine(text);
        return line.length() <= TEXT_CHARS_MAX ? line : line.substring(0, TEXT_CHARS_MAX) + "...";
    }

    /** Compares the tree at two points in time. */
    @Command(
            name = "diff",
            description = "Shows which znodes differ between two points in time.",
            footer = {"", "Example:", "  baton log diff --from /var/lib/zookeeper 0x100000007..0x10000000c"})
    int diff(
            @Mixin Source source,
            @Parameters(
                            paramLabel = "A..B",
                            index = "0",
                            description = "Two points in time, such as 1h..now. " + Moment.HELP)
                    String moments,
            @Parameters(
                            paramLabel = "PATH",
                            index = "1",
                            arity = "0..1",
                            description = "Limit the output to this subtree.")
                    @Nullable
                    String path)
            throws IOException {
        requireValid(path);
        String[] both = moments.split(Pattern.quote(".."), 2);
        if (both.length < 2) {
            throw new CommandException(
                    ExitCode.USAGE, "Expected two points in time, such as 1h..now or 0x100000007..0x10000000c.");
        }
        Moment first = Moment.parse(baton, both[0]);
        Moment second = Moment.parse(baton, both[1]);
        String top = path == null ? "/" : path;
        try (History history = source.open(baton.output().progress())) {
            List<Difference> differences = Difference.between(
                    history.at(first.zxidIn(history)).subtree(top),
                    history.at(second.zxidIn(history)).subtree(top));
            baton.printer().print(differenceTable(), differences);
        }
        return ExitCode.OK;
    }

    static Table<Difference> differenceTable() {
        return new Table<Difference>()
                .column("CHANGE", "change", difference -> difference.kind().label())
                .column("PATH", "path", Difference::path)
                .column("BEFORE", "before", found -> before(found), found -> shorten(before(found)))
                .column("AFTER", "after", found -> after(found), found -> shorten(after(found)));
    }

    private static @Nullable String before(Difference found) {
        return found.before() == null ? null : text(found.before().data());
    }

    private static @Nullable String after(Difference found) {
        return found.after() == null ? null : text(found.after().data());
    }
}
