package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.Interval;
import dev.baton.cli.output.Table;
import dev.baton.server.backup.Backup;
import dev.baton.server.backup.PastTree;
import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Saves, lists and checks backups. */
@Command(
        name = "backup",
        description = {"Creates, lists and verifies backups.", "To restore one, see 'baton restore'."},
        footer = {
            "",
            "Examples:",
            "  baton backup save --data-dir /var/lib/zookeeper /backups",
            "  baton backup save --data-dir /var/lib/zookeeper --every 1h --keep 48 /backups",
            "  baton backup follow --connect zk1:2181 --data-dir /var/lib/observer --keep 48 /backups",
            "  baton backup verify /backups/baton-20261220-123000.zip"
        },
        synopsisSubcommandLabel = "COMMAND")
public final class BackupCommand {
    private static final double MEBIBYTE = 1 << 20;

    /** How long to wait for the observer to sync. A new observer must first receive a full copy of the data. */
    private static final Duration DATA_TIMEOUT = Duration.ofMinutes(10);

    private final BatonCommand baton;

    public BackupCommand(BatonCommand baton) {
        this.baton = baton;
    }

    /** Saves a member's data once or repeatedly. */
    @Command(
            name = "save",
            description = {
                "Saves a snapshot and all later transactions.",
                "With --data-dir, run this command on the member's machine. The member can keep running.",
                "Without --data-dir, it downloads a snapshot from the admin HTTP API. Such a backup has no history.",
                "Both methods work with Apache ZooKeeper."
            },
            footer = {"", "Example:", "  baton backup save --data-dir /var/lib/zookeeper /backups"})
    int save(
            @Option(names = "--data-dir", paramLabel = "DIR", description = "The member's dataDir.") @Nullable
                    Path dataDir,
            @Option(
                            names = "--data-log-dir",
                            paramLabel = "DIR",
                            description = "The member's dataLogDir, if it has one.")
                    @Nullable
                    Path logDir,
            @Option(
                            names = "--every",
                            paramLabel = "DURATION",
                            converter = Interval.Positive.class,
                            description = "Repeat at this interval, such as 30m, 1h or 1d.")
                    @Nullable
                    Duration every,
            @Option(
                            names = "--keep",
                            paramLabel = "N",
                            description =
                                    "Delete all but the newest N backups in the directory, except those with a higher zxid than the new one.")
                    @Nullable
                    Integer keep,
            @Parameters(paramLabel = "DIR|FILE", description = "An existing directory, or the name of a new .zip file.")
                    Path target)
            throws IOException, InterruptedException {
        if (every != null || keep != null) {
            checkRepeated(target, keep);
        }
        if (!Files.isDirectory(target) && !target.toString().endsWith(".zip")) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "The directory " + target + " does not exist. Create it, or specify a new .zip file.");
        }
        if (every == null) {
            saveOnce(dataDir, logDir, target, keep);
            return ExitCode.OK;
        }
        while (true) {
            saveOrNote(dataDir, logDir, target, keep);
            noteNextBackup(every);
            TimeUnit.MILLISECONDS.sleep(every.toMillis());
        }
    }

    /** Maintains a live copy of an ensemble's data and backs it up periodically. */
    @Command(
            name = "follow",
            description = {
                "Joins the ensemble as a non-voting observer and backs it up periodically.",
                "The data directory receives each transaction soon after its commit. This machine must reach the quorum"
                        + " ports and the election ports of the members. Works with Apache ZooKeeper."
            },
            footer = {
                "",
                "Example:",
                "  baton backup follow --connect zk1:2181 --data-dir /var/lib/observer --keep 48 /backups"
            })
    int follow(
            @Option(
                            names = "--data-dir",
                            paramLabel = "DIR",
                            required = true,
                            description = "The observer's data directory.")
                    Path dataDir,
            @Option(
                            names = "--every",
                            paramLabel = "DURATION",
                            converter = Interval.Positive.class,
                            defaultValue = "1h",
                            description = "Time between backups, such as 30m, 1h or 1d. Default: 1h.")
                    Duration every,
            @Option(
                            names = "--keep",
                            paramLabel = "N",
                            description =
                                    "Delete all but the newest N backups in the directory, except those with a higher zxid than the new one.")
                    @Nullable
                    Integer keep,
            @Option(
                            names = "--number",
                            paramLabel = "N",
                            description =
                                    "The observer's server ID, which must be higher than all members' IDs. Default: 254, or the next"
                                            + " higher number with the same last byte.")
                    @Nullable
                    Long number,
            @Option(
                            names = "--config",
                            paramLabel = "FILE",
                            description =
                                    "A member's zoo.cfg, from which the observer takes the settings for TLS and authentication between"
                                            + " members, and the limits.")
                    @Nullable
                    Path memberConfig,
            @Parameters(paramLabel = "DIR", description = "An existing directory for the backups.") Path target)
            throws IOException, InterruptedException {
        checkRepeated(target, keep);
        String ensemble = baton.client().getConfig().text();
        baton.close();
        try (BackupObserver observer = BackupObserver.start(ensemble, number, dataDir, memberConfig)) {
            baton.output().progress().waitFor("a leader to accept the observer and send its data");
            observer.awaitData(baton.access().timeout(DATA_TIMEOUT));
            baton.output().printNote("Following the ensemble. " + dataDir + " is in sync.");
            boolean savedLastState = false;
            while (true) {
                // A new observer has no log files yet. Pass the log directory explicitly, so that their absence is not
                // an error.
                if (observer.follows()) {
                    saveOrNote(dataDir, dataDir, target, keep);
                    savedLastState = false;
                } else {
                    baton.output()
                            .printNote("The observer is not connected to a leader, so the backups may be missing recent"
                                    + " transactions, and none are deleted. " + BackupObserver.AFTER_RESTORE);
                    // Back up the disconnected observer's state only once. Old backups are not deleted while it is
                    // disconnected, so repeated copies would fill the disk.
                    if (!savedLastState) {
                        savedLastState = saveOrNote(dataDir, dataDir, target, null);
                    }
                }
                noteNextBackup(every);
                observer.awaitEnd(every);
            }
        }
    }

    /** Prints a note, since the progress line would repeat itself in a service's log for as long as it runs. */
    private void noteNextBackup(Duration every) {
        baton.output()
                .printNote(
                        "The next backup is due at " + Instant.now().plus(every).truncatedTo(ChronoUnit.SECONDS) + ".");
    }

    private static void checkRepeated(Path target, @Nullable Integer keep) {
        if (!Files.isDirectory(target)) {
            throw new CommandException(ExitCode.USAGE, "Periodic backups require an existing directory as the target.");
        }
        if (keep != null && keep < 1) {
            throw new CommandException(ExitCode.USAGE, "Option --keep must be at least 1.");
        }
    }

    /** Saves a backup, or prints why that was not possible and returns false. */
    private boolean saveOrNote(@Nullable Path dataDir, @Nullable Path logDir, Path target, @Nullable Integer keep) {
        try {
            saveOnce(dataDir, logDir, target, keep);
            return true;
        } catch (ClosedByInterruptException e) {
            // The command is being stopped. The interrupt flag is still set, so the caller's next wait throws
            // InterruptedException.
        } catch (IOException e) {
            baton.output()
                    .printNote("Backup failed at " + Instant.now() + ": " + e + ". Retrying at the next interval.");
        } catch (StorageException | CommandException e) {
            baton.output()
                    .printNote("Backup failed at " + Instant.now() + ": " + e.getMessage()
                            + " Retrying at the next interval.");
        }
        return false;
    }

    private void saveOnce(@Nullable Path dataDir, @Nullable Path logDir, Path target, @Nullable Integer keep)
            throws IOException {
        Backup saved = dataDir == null
                ? SnapshotDownload.save(baton, target)
                : Backup.save(
                        dataDir, logDir, target, Instant.now(), baton.output().progress());
        print(List.of(saved));
        if (Files.isDirectory(target) && !isNewest(saved, Backup.list(target, baton.output()::printNote))) {
            baton.output()
                    .printNote("An earlier backup has the same or newer transactions. If clients have written"
                            + " since then, this member is not receiving their changes. See 'baton status'.");
        }
        if (keep != null) {
            Backup.deleteOldest(target, keep)
                    .forEach(deleted ->
                            baton.output().printNote("Deleted " + deleted.file().getFileName() + "."));
        }
    }

    private static boolean isNewest(Backup saved, List<Backup> all) {
        return all.stream()
                .filter(other -> !other.file().equals(saved.file()))
                .allMatch(
                        other -> other.manifest().lastZxid() < saved.manifest().lastZxid());
    }

    /** Lists the backups in a directory. */
    @Command(
            name = "list",
            description = "Lists the backups in a directory.",
            footer = {"", "Example:", "  baton backup list /backups"})
    int list(@Parameters(paramLabel = "DIR") Path directory) throws IOException {
        List<String> problems = new ArrayList<>();
        print(Backup.list(directory, problems::add));
        problems.forEach(baton.output()::printNote);
        return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private void print(List<Backup> backups) {
        Table<Backup> table = new Table<Backup>()
                .column("FILE", "file", backup -> String.valueOf(backup.file().getFileName()))
                .column("TIME", "time", backup -> backup.manifest().time().truncatedTo(ChronoUnit.SECONDS))
                .column("FROM", "snapshotZxid", backup -> hex(backup.manifest().snapshotZxid()))
                .column("TO", "lastZxid", backup -> hex(backup.manifest().lastZxid()))
                .column(
                        "SIZE",
                        "bytes",
                        Backup::bytes,
                        backup -> String.format(Locale.ROOT, "%.1f MiB", backup.bytes() / MEBIBYTE))
                .column("VERIFIED", "verified", Backup::verified, backup -> backup.verified() == null ? "no" : "yes")
                .column("ENSEMBLE", "ensemble", backup -> backup.manifest().ensemble());
        baton.printer().print(table, backups);
    }

    static String hex(long zxid) {
        return "0x" + Long.toHexString(zxid);
    }

    /** Checks that a backup can be restored. */
    @Command(
            name = "verify",
            description = {
                "Checks that a backup can be restored.",
                "Loads it, replays all its transactions and compares the digests in its log."
            },
            footer = {"", "Example:", "  baton backup verify /backups/baton-20261220-123000.zip"})
    int verify(@Parameters(paramLabel = "FILE") Path file) throws IOException {
        PastTree tree = Backup.verify(file, baton.output().progress());
        try {
            Backup.markVerified(file);
        } catch (IOException e) {
            baton.output().printNote("Cannot mark the backup as verified for 'baton backup list': " + e.getMessage());
        }
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("zxid", hex(tree.zxid()));
        object.put("znodes", tree.size());
        baton.printer().print("The backup is valid: " + tree.size() + " znodes at " + hex(tree.zxid()) + ".", object);
        return ExitCode.OK;
    }
}
