package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Interval;
import dev.baton.server.backup.Change;
import dev.baton.server.backup.History;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A point in the history of an ensemble, given as a time or as a transaction. A command parses it once, so that a
 * relative time such as {@code 5m} does not move while the command runs.
 *
 * @param time the time, or null if the moment was given as a zxid
 * @param zxid the zxid, if there is no time
 * @param isImplicit whether the time was derived from this machine's clock or time zone
 */
record Moment(@Nullable Instant time, long zxid, boolean isImplicit) {
    static final String HELP = "A duration ago (5m), a local time (12:30, '2026-12-20 12:30'), a time with a zone"
            + " (2026-12-20T12:30Z), or a zxid (0x1c).";

    /** Parses a moment, and tells the operator how a relative or local time was interpreted. */
    static Moment parse(BatonCommand baton, String text) {
        Moment moment = parse(text, ZonedDateTime.now(ZoneId.systemDefault()));
        if (moment.isImplicit) {
            baton.output().printNote("Interpreting '" + text + "' as " + moment + ".");
        }
        return moment;
    }

    static Moment parse(String text, ZonedDateTime now) {
        if (text.startsWith("0x")) {
            return new Moment(null, Source.parseZxid(text), false);
        }
        Duration ago = text.equals("now") ? Duration.ZERO : Interval.tryParse(text);
        if (ago != null) {
            return new Moment(now.toInstant().minus(ago).truncatedTo(ChronoUnit.MILLIS), 0, true);
        }
        String iso = text.strip().replace(' ', 'T');
        try {
            return iso.matches(".*T.*[Zz+-].*")
                    ? new Moment(OffsetDateTime.parse(iso).toInstant(), 0, false)
                    : new Moment(inZone(localTime(iso, now.toLocalDate()), now.getZone()), 0, true);
        } catch (DateTimeParseException e) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Cannot parse time '" + text + "': expected a duration such as 5m, a local time such as 12:30 or"
                            + " '2026-12-20 12:30', a time with a zone such as 2026-12-20T12:30Z, or a zxid such as"
                            + " 0x1c.");
        }
    }

    private static LocalDateTime localTime(String iso, LocalDate today) {
        if (iso.contains("T")) {
            return LocalDateTime.parse(iso);
        }
        return iso.contains(":")
                ? today.atTime(LocalTime.parse(iso.indexOf(':') == 1 ? "0" + iso : iso))
                : LocalDate.parse(iso).atStartOfDay();
    }

    /** Rejects a time that a daylight saving change skips or repeats, because a guess could be an hour off. */
    private static Instant inZone(LocalDateTime local, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw new CommandException(
                    ExitCode.USAGE,
                    local + (offsets.isEmpty() ? " does not exist" : " occurs twice") + " in " + zone
                            + " because the clocks change. Add an offset, as in "
                            + local.atOffset(zone.getRules().getOffset(local)) + ".");
        }
        return local.toInstant(offsets.get(0));
    }

    /** Returns the zxid of the last transaction at or before this moment. */
    long zxidIn(History history) throws IOException {
        return time == null ? zxid : history.zxidAt(time);
    }

    /** Returns whether a change happened after this moment. */
    boolean precedes(Change change) {
        return time == null ? change.zxid() > zxid : change.time().isAfter(time);
    }

    /**
     * Returns why the files may be missing changes up to this moment, or null if they contain a later transaction. The
     * files of a lagging or stopped member can end before this moment.
     */
    @Nullable
    String gapIn(History history) {
        Instant last = history.range().lastTime();
        return time == null || last == null || time.isBefore(last)
                ? null
                : "The last transaction in these files is "
                        + BackupCommand.hex(history.range().lastZxid()) + " at " + last
                        + ". If the member was lagging, the files are missing the changes between then and " + this
                        + ".";
    }

    @Override
    public String toString() {
        return time == null ? BackupCommand.hex(zxid) : time.toString();
    }
}
