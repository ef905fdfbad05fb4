package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.output.Table;
import dev.baton.server.backup.Change;
import dev.baton.server.backup.Difference;
import dev.baton.server.backup.History;
import dev.baton.server.backup.ProgressListener;
import dev.baton.wire.path.ZnodePath;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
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
        description = "Shows changes in the transaction log of a member or in a backup.",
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
    private static final int CHANGES_MAX = 1_000;

    private final BatonCommand baton;

    public LogCommand(BatonCommand baton) {
        this.baton = baton;
    }

    /** Shows the last changes. */
    @Command(
            name = "show",
            description = "Shows the last changes.",
            footer = {"", "Example:", "  baton log show --from /var/lib/zookeeper --since 2026-12-20T12:00Z"})
    int show(
            @Mixin Source source,
            @Option(names = "--since", paramLabel = "MOMENT", description = "A time, or a zxid with 0x.") @Nullable
                    String since,
            @Option(names = "--max", paramLabel = "N", description = "Number of changes. Default: 1000.") @Nullable
                    Integer max,
            @Parameters(paramLabel = "PATH", arity = "0..1", description = "Only this znode and those below it.")
                    @Nullable
                    String path)
            throws IOException {
        try (History history = source.open(ProgressListener.NONE)) {
            Predicate<Change> isLater = since == null ? change -> true : Source.after(since);
            Deque<Change> last = new ArrayDeque<>();
            history.forEachChange(0, history.range().lastZxid(), change -> {
                if (isLater.test(change) && (path == null || ZnodePath.isWithin(change.path(), path))) {
                    last.add(change);
                    if (last.size() > (max == null ? CHANGES_MAX : max)) {
                        last.remove();
                    }
                }
            });
            print(List.copyOf(last), history);
        }
        return ExitCode.OK;
    }

    /** Shows all changes of one znode. */
    @Command(
            name = "blame",
            description = "Shows who changed a znode, when, and its data after each change.",
            footer = {"", "Example:", "  baton log blame --from /var/lib/zookeeper /config/timeout"})
    int blame(@Mixin Source source, @Parameters(paramLabel = "PATH") String path) throws IOException {
        try (History history = source.open(ProgressListener.NONE)) {
            List<Change> changes = new ArrayList<>();
            history.forEachChange(0, history.range().lastZxid(), change -> {
                if (change.path().equals(path)) {
                    changes.add(change);
                }
            });
            print(changes, history);
            return changes.isEmpty() ? ExitCode.NO_ZNODE : ExitCode.OK;
        }
    }

    private void print(List<Change> changes, History history) {
        Table<Change> table = new Table<Change>()
                .column("ZXID", "zxid", change -> BackupCommand.hex(change.zxid()))
                .column("TIME", "time", Change::time)
                .column("SESSION", "session", change -> BackupCommand.hex(change.session()))
                .column("OPERATION", "operation", Change::operation)
                .column("PATH", "path", Change::path)
                .column("DATA", "data", change -> text(change.data()), change -> shorten(text(change.data())));
        baton.printer().print(table, changes);
        Instant begin = history.range().firstTime();
        if (changes.isEmpty()) {
            baton.printNote("There is no such change. "
                    + (begin == null ? "The log is empty." : "The log begins at " + begin + "."));
        }
    }

    private static @Nullable String text(byte @Nullable [] data) {
        return data == null ? null : new String(data, StandardCharsets.UTF_8);
    }

    private static String shorten(@Nullable String text) {
        if (text == null) {
            return "-";
        }
        String line = text.replaceAll("\\p{Cntrl}", " ");
        return line.length() <= TEXT_CHARS_MAX ? line : line.substring(0, TEXT_CHARS_MAX) + "...";
    }

    /** Compares the tree at two moments. */
    @Command(
            name = "diff",
            description = "Shows which znodes differ between two moments.",
            footer = {"", "Example:", "  baton log diff --from /var/lib/zookeeper 0x100000007..0x10000000c"})
    int diff(
            @Mixin Source source,
            @Parameters(paramLabel = "A..B", index = "0", description = "Two times, or zxids with 0x.") String moments,
            @Parameters(
                            paramLabel = "PATH",
                            index = "1",
                            arity = "0..1",
                            description = "Only this znode and those below.")
                    @Nullable
                    String path)
            throws IOException {
        String[] both = moments.split(Pattern.quote(".."), 2);
        if (both.length < 2) {
            throw new CommandException(ExitCode.USAGE, "Give two moments, as 0x100000007..0x10000000c.");
        }
        String top = path == null ? "/" : path;
        try (History history = source.open(ProgressListener.NONE)) {
            List<Difference> differences = Difference.between(
                    history.at(Source.zxidAt(history, both[0])).subtree(top),
                    history.at(Source.zxidAt(history, both[1])).subtree(top));
            baton.printer().print(differenceTable(), differences);
        }
        return ExitCode.OK;
    }

    static Table<Difference> differenceTable() {
        return new Table<Difference>()
                .column("CHANGE", "change", Difference::kind)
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
