package dev.baton.cli.backup;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.server.backup.Change;
import dev.baton.server.backup.History;
import dev.baton.server.backup.ProgressListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeParseException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the files to read, and the moments in them. */
final class Source {
    private static final int HEX = 16;

    @Option(
            names = "--from",
            paramLabel = "PATH",
            required = true,
            description = "A backup, or the dataDir of a member. The member may run.")
    private @Nullable Path from;

    @Option(names = "--from-logs", paramLabel = "DIR", description = "The dataLogDir, if it is another directory.")
    private @Nullable Path logs;

    History open(ProgressListener progress) throws IOException {
        if (from == null) {
            throw new CommandException(ExitCode.USAGE, "Option --from is missing.");
        }
        return History.open(from, logs, progress);
    }

    /**
     * Returns the last transaction at a moment.
     *
     * @param moment a zxid as {@code 0x1c}, or a time such as {@code 2026-12-20T12:30Z}. A time without a zone is local
     */
    static long zxidAt(History history, String moment) throws IOException {
        return moment.startsWith("0x") ? parseZxid(moment) : history.zxidAt(parseTime(moment));
    }

    /** Returns whether a change is later than a moment, which can be before the first one. */
    static Predicate<Change> after(String moment) {
        if (moment.startsWith("0x")) {
            long zxid = parseZxid(moment);
            return change -> change.zxid() > zxid;
        }
        Instant time = parseTime(moment);
        return change -> change.time().isAfter(time);
    }

    /**
     * Returns why the files may lack changes until a moment, or null if they have a later transaction. A member that is
     * behind, or that has stopped, has the state of an earlier moment.
     */
    static @Nullable String gapBefore(History history, String moment) {
        Instant last = history.range().lastTime();
        return moment.startsWith("0x") || last == null || parseTime(moment).isBefore(last)
                ? null
                : "The last transaction in these files is 0x"
                        + Long.toHexString(history.range().lastZxid()) + " from " + last
                        + ". If the member was behind, they lack later changes until " + moment + ".";
    }

    static long parseZxid(String text) {
        try {
            return Long.parseUnsignedLong(text.startsWith("0x") ? text.substring(2) : text, HEX);
        } catch (NumberFormatException e) {
            throw new CommandException(ExitCode.USAGE, text + " is no zxid. Write it in hexadecimal, as 0x100000002.");
        }
    }

    static Instant parseTime(String text) {
        try {
            return OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException withoutZone) {
            try {
                return LocalDateTime.parse(text).atZone(ZoneId.systemDefault()).toInstant();
            } catch (DateTimeParseException e) {
                throw new CommandException(
                        ExitCode.USAGE, text + " is no time. Write it as 2026-12-20T12:30Z or 2026-12-20T12:30:59Z.");
            }
        }
    }
}
