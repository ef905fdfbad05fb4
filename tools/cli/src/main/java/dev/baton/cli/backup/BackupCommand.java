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
        description = "Saves, lists and checks backups. To use one, see baton restore.",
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

    /** A new observer receives the whole data first. */
    private static final Duration DATA_TIMEOUT = Duration.ofMinutes(10);

    private final BatonCommand baton;

    public BackupCommand(BatonCommand baton) {
        this.baton = baton;
    }

    /** Saves a member's data once or repeatedly. */
    @Command(
            name = "save",
            description = {
                "Saves a snapshot and all transactions after it. The member may run. Run this command on its machine.",
                "Without --data-dir, a server sends a snapshot through its admin HTTP, without earlier transactions.",
                "Both ways work with Apache ZooKeeper."
            },
            footer = {"", "Example:", "  baton backup save --data-dir /var/lib/zookeeper /backups"})
    int save(
            @Option(names = "--data-dir", paramLabel = "DIR", description = "The dataDir of a member.") @Nullable
                    Path dataDir,
            @Option(names = "--data-log-dir", paramLabel = "DIR", description = "Its dataLogDir, if it has one.")
                    @Nullable
                    Path logDir,
            @Option(names = "--every", paramLabel = "TIME", description = "Repeat, for example each 30m, 1h or 1d.")
                    @Nullable
                    String every,
            @Option(names = "--keep", paramLabel = "N", description = "Keep only the last N backups in the directory.")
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
                    "There is no directory " + target + ". Create it, or name a new file that ends with .zip.");
        }
        if (every == null) {
            saveOnce(dataDir, logDir, target, keep);
            return ExitCode.OK;
        }
        Duration interval = Interval.parse(every);
        while (true) {
            saveOrNote(dataDir, logDir, target, keep);
            TimeUnit.MILLISECONDS.sleep(interval.toMillis());
        }
    }

    /** Keeps a copy of the data of an ensemble, and saves it repeatedly. */
    @Command(
            name = "follow",
            description = {
                "Follows an ensemble as an observer, without a vote, and saves its data repeatedly.",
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
                            description = "Directory for the files of the observer.")
                    Path dataDir,
            @Option(
                            names = "--every",
                            paramLabel = "TIME",
                            defaultValue = "1h",
                            description = "Interval of the backups, for example 30m, 1h or 1d. Default: 1h.")
                    String every,
            @Option(names = "--keep", paramLabel = "N", description = "Keep only the last N backups in the directory.")
                    @Nullable
                    Integer keep,
            @Option(
                            names = "--number",
                            paramLabel = "N",
                            description =
                                    "Number of the observer, higher than those of the members. Default: 254, or the next"
                                            + " higher number with the same last byte.")
                    @Nullable
                    Long number,
            @Option(
                            names = "--config",
                            paramLabel = "FILE",
                            description =
                                    "A member's zoo.cfg. The observer uses its settings for TLS and logins between"
                                            + " members, and its limits.")
                    @Nullable
                    Path memberConfig,
            @Parameters(paramLabel = "DIR", description = "An existing directory for the backups.") Path target)
            throws IOException, InterruptedException {
        checkRepeated(target, keep);
        Duration interval = Interval.parse(every);
        String ensemble = baton.client().getConfig().text();
        baton.close();
        try (BackupObserver observer = BackupObserver.start(ensemble, number, dataDir, memberConfig)) {
            observer.awaitData(baton.timeout(DATA_TIMEOUT));
            baton.printNote("Following the ensemble. " + dataDir + " has all its data.");
            while (true) {
                if (!observer.follows()) {
                    baton.printNote("The observer has no leader, and this backup lacks newer transactions.");
                }
                // A new observer has no log yet. To name the directory twice says that its logs are there, too.
                saveOrNote(dataDir, dataDir, target, keep);
                observer.awaitEnd(interval);
            }
        }
    }

    private static void checkRepeated(Path target, @Nullable Integer keep) {
        if (!Files.isDirectory(target)) {
            throw new CommandException(ExitCode.USAGE, "Repeated backups need an existing directory.");
        }
        if (keep != null && keep < 1) {
            throw new CommandException(ExitCode.USAGE, "Option --keep must be at least 1.");
        }
    }

    /** Saves a backup, or prints why that was not possible. */
    private void saveOrNote(@Nullable Path dataDir, @Nullable Path logDir, Path target, @Nullable Integer keep) {
        try {
            saveOnce(dataDir, logDir, target, keep);
        } catch (ClosedByInterruptException e) {
            // The command ends: the next wait of its thread throws InterruptedException.
        } catch (IOException e) {
            baton.printNote("No backup at " + Instant.now() + ": " + e + ". The next attempt follows.");
        } catch (StorageException | CommandException e) {
            baton.printNote("No backup at " + Instant.now() + ": " + e.getMessage() + " The next attempt follows.");
        }
    }

    private void saveOnce(@Nullable Path dataDir, @Nullable Path logDir, Path target, @Nullable Integer keep)
            throws IOException {
        Backup saved = dataDir == null
                ? SnapshotDownload.save(baton, target)
                : Backup.save(dataDir, logDir, target, Instant.now(), baton.progress());
        print(List.of(saved));
        if (Files.isDirectory(target) && !isNewest(saved, Backup.list(target))) {
            baton.printNote(
                    "An earlier backup has the same or newer transactions. If clients have written since then, this member"
                            + " does not receive their changes. See 'baton status'.");
        }
        if (keep != null) {
            Backup.deleteOldest(target, keep)
                    .forEach(deleted ->
                            baton.printNote("Deleted " + deleted.file().getFileName() + "."));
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
        print(Backup.list(directory));
        return ExitCode.OK;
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
            description = "Loads a backup, applies all its transactions and compares the digests in its log.",
            footer = {"", "Example:", "  baton backup verify /backups/baton-20261220-123000.zip"})
    int verify(@Parameters(paramLabel = "FILE") Path file) throws IOException {
        PastTree tree = Backup.verify(file, baton.progress());
        try {
            Backup.markVerified(file);
        } catch (IOException e) {
            baton.printNote("The list of backups will not show this result: " + e.getMessage());
        }
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("zxid", hex(tree.zxid()));
        object.put("znodes", tree.size());
        baton.printer().print("Fine: " + tree.size() + " znodes at " + hex(tree.zxid()) + ".", object);
        return ExitCode.OK;
    }
}
