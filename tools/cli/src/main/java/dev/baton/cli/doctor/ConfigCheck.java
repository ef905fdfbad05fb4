package dev.baton.cli.doctor;

import dev.baton.cli.ensemble.Member;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.config.LoadedConfig;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.file.ConfigText;
import dev.baton.server.file.RecoveryCheck;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.ClientAuth;
import dev.baton.server.start.OptionMapper;
import dev.baton.server.start.OwnHostName;
import dev.baton.server.start.StartChecks;
import dev.baton.server.statemachine.MemoryBudget.Demand;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a server on this machine. It runs the server's own checks of its options and data, and also checks the
 * machine.
 */
final class ConfigCheck {
    private static final double GIBIBYTE = 1 << 30;
    private static final double FREE_MIN = 0.1;
    private static final long FILES_MIN = 4096;
    private static final Pattern SETS_OPTION =
            Pattern.compile("(?m)^[^#\\n]*-D(zookeeper\\.|baton\\.|java\\.security\\.auth\\.)");

    private final Path file;
    private final ServerProcess server;
    private final Map<String, String> options = new TreeMap<>();
    private final List<Finding> findings = new ArrayList<>();

    ConfigCheck(Path file, ServerProcess server) {
        this.file = file;
        this.server = server;
    }

    /** Describes a failure to read a file. The JDK's message for a missing or unreadable file is just its path. */
    private static String reasonOf(Exception failure) {
        if (failure instanceof NoSuchFileException missing) {
            return missing.getFile() + " does not exist.";
        }
        if (failure instanceof AccessDeniedException denied) {
            return "no permission to read " + denied.getFile() + ".";
        }
        return String.valueOf(failure.getMessage());
    }

    /** Returns the findings. Checking the data takes as much time and memory as starting the server. */
    List<Finding> findings(boolean withData) {
        try {
            options.putAll(server.options(file));
        } catch (IOException | IllegalArgumentException e) {
            return List.of(Finding.error("file", "Cannot read the configuration: " + reasonOf(e)));
        }
        findings.add(Finding.ok(
                "paths",
                "Relative paths are resolved against " + server.directory()
                        + (server.pid() == 0
                                ? ", because no running server was found that uses this file."
                                        + " Run this command in the server's working directory."
                                : ", the working directory of server process " + server.pid() + ".")));
        if (server.pid() == 0) {
            ServerProcess.FLAG_FILES.forEach(this::warnOfProperties);
        }
        ServerOptions loaded = load();
        if (loaded != null) {
            findings.addAll(PortCheck.ofEntries(members(loaded)));
            String unreachable = OwnHostName.loopbackProblem(loaded);
            if (unreachable != null) {
                findings.add(Finding.error("host name", unreachable));
            }
        }
        checkDirectory("dataDir");
        checkDirectory("dataLogDir");
        if (loaded == null || !withData) {
            findings.add(Finding.skipped("data", withData ? "Correct the options first." : "Option --no-data is set."));
        } else {
            checkData(loaded);
        }
        if (loaded != null) {
            findings.add(loaded.purgeInterval()
                    .map(ConfigCheck::purgeFinding)
                    .orElse(Finding.ok("purge", "Old snapshots and logs are deleted when the disk is nearly full.")));
        }
        checkLimits();
        if (loaded != null) {
            List<Finding> stores = Certificates.findings(loaded);
            findings.addAll(stores);
            if (stores.stream().anyMatch(finding -> finding.level() == Finding.Level.ERROR)) {
                // The server's checks would only report the same store again.
                findings.add(Finding.skipped("security", "Correct the key stores and trust stores first."));
            } else {
                checkSecurity(loaded);
            }
        }
        return findings;
    }

    /**
     * Warns if a file that the startup scripts read sets options, since their values are known only once the server is
     * running.
     */
    private void warnOfProperties(String name) {
        Path flags = file.resolveSibling(name);
        try {
            if (SETS_OPTION.matcher(ConfigText.read(flags)).find()) {
                findings.add(Finding.warn(
                        "options",
                        flags + " sets system properties, which are checked only while the server is running."
                                + " The other results may be wrong without them."));
            }
        } catch (IOException e) {
            // The file is optional, and the scripts refuse to start the server if they cannot read it.
        }
    }

    private void checkSecurity(ServerOptions loaded) {
        ClientAuth.providerClasses(loaded)
                .forEach(name -> findings.add(
                        Finding.skipped("authProvider", "Only the server can load the class " + name + ".")));
        try {
            StartChecks.checkSecurity(loaded, warning -> findings.add(Finding.warn("options", warning)));
        } catch (InvalidOptionException e) {
            findings.add(Finding.error("options", String.valueOf(e.getMessage())));
        }
    }

    private Stream<Finding> errors() {
        return findings.stream().filter(finding -> finding.level() == Finding.Level.ERROR);
    }

    /** Returns the options as the server reads them, or null if it would refuse them. */
    private @Nullable ServerOptions load() {
        try {
            LoadedConfig loaded = ConfigLoader.load(file, server.absoluteProperties(options), false);
            List<String> warnings = new ArrayList<>(loaded.warnings());
            warnings.addAll(StartChecks.unsafeOptions(loaded.options()));
            warnings.forEach(warning -> findings.add(Finding.warn("options", warning)));
            if (warnings.isEmpty()) {
                findings.add(Finding.ok("options", "All options are recognized and in use."));
            }
            return loaded.options();
        } catch (InvalidOptionException e) {
            String.valueOf(e.getMessage()).lines().forEach(problem -> findings.add(Finding.error("options", problem)));
            return null;
        }
    }

    private List<Member> members(ServerOptions loaded) {
        EnsembleConfig ensemble = loaded.ensembleConfig().orElse(null);
        if (ensemble == null) {
            findings.add(Finding.ok("members", "a standalone server"));
            return List.of();
        }
        findings.add(Finding.ok("members", ensemble.voters().size() + " voters"));
        findings.add(Finding.ok("myid", "This is member " + loaded.serverId() + "."));
        return Member.ofConfig(ensemble.text());
    }

    private void checkData(ServerOptions loaded) {
        try {
            RecoveryCheck check = RecoveryCheck.of(OptionMapper.storage(loaded));
            if (check == null) {
                findings.add(
                        Finding.skipped("data", "The files are about to be replaced by a snapshot from the leader."));
                return;
            }
            check.rejectedSnapshots()
                    .forEach(snapshot -> findings.add(Finding.warn(
                            "data", snapshot + " is corrupt. The server will fall back to an older snapshot.")));
            if (check.logLost()) {
                findings.add(Finding.warn(
                        "data",
                        "The newest transaction log is missing. The member will resynchronize from the others."));
            }
            // Skip the data check if a data directory is unusable, since that has already been reported.
            if (errors().map(Finding::check).noneMatch(List.of("dataDir", "dataLogDir")::contains)) {
                StartChecks.checkData(loaded, check);
            }
            RecoveredState state = check.state();
            findings.add(
                    state.digestMismatches() > 0
                            ? Finding.error(
                                    "data",
                                    "The znodes do not match their digests."
                                            + " See 'Data of a member differs' in the runbook.")
                            : Finding.ok(
                                    "data",
                                    state.tree().nodeCount() + " znodes at 0x" + Long.toHexString(state.lastZxid())));
            findings.add(HeapCheck.of(
                    Demand.of(state.tree()), server.heapBytes(file), loaded.get(OptionTable.TREE_HEAP_PERCENT)));
            findings.add(RootAclCheck.of(state.tree().aclOf(state.tree().root())));
        } catch (StorageException e) {
            findings.add(Finding.error("data", String.valueOf(e.getMessage())));
        } catch (AccessDeniedException e) {
            findings.add(Finding.skipped(
                    "data",
                    "No permission to read " + e.getFile() + ". Run this command as the user that runs the server."));
        } catch (IOException e) {
            findings.add(Finding.error("data", "Cannot read the data: " + e));
        } catch (OutOfMemoryError e) {
            findings.add(Finding.skipped(
                    "data",
                    "Not enough memory to load the znodes, so the heap that they need is unknown. Set -Xmx in"
                            + " BATON_JAVA_OPTS to the server's heap size."));
        }
    }

    private void checkDirectory(String option) {
        String value = options.getOrDefault(option, "");
        if (value.isEmpty()) {
            return;
        }
        Path dir = Path.of(value);
        // Before the first start, both directories are missing, which is only worth a warning. If only the log
        // directory is missing, its disk may not be mounted.
        if (Files.notExists(dir)
                && Files.notExists(Path.of(options.getOrDefault("dataDir", value)))
                && Boolean.parseBoolean(options.getOrDefault(OptionTable.DATA_DIR_AUTOCREATE.key(), "true"))) {
            findings.add(
                    Finding.warn(option, dir + " does not exist. The server will create it and start without data."));
            return;
        }
        try {
            FileStore disk = Files.getFileStore(dir);
            double free = (double) disk.getUsableSpace() / Math.max(1, disk.getTotalSpace());
            String text = String.format(
                    Locale.ROOT, "%s has %.0f %% free, %.1f GiB.", dir, free * 100, disk.getUsableSpace() / GIBIBYTE);
            findings.add(
                    free < FREE_MIN
                            ? Finding.ofLowDisk(option, text, (double) disk.getUsableSpace())
                            : Finding.ok(option, text));
        } catch (IOException e) {
            findings.add(
                    Finding.error(option, "The directory " + dir + " does not exist, or this user cannot read it."));
        }
    }

    private static Finding purgeFinding(Duration interval) {
        return interval.isZero()
                ? Finding.warn(
                        "purge", "autopurge.purgeInterval is 0, so old snapshots accumulate until the disk is full.")
                : Finding.ok("purge", "autopurge.purgeInterval=" + OptionTable.PURGE_INTERVAL.format(interval));
    }

    private void checkLimits() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
                if (line.startsWith("Max open files")) {
                    String soft =
                            line.substring("Max open files".length()).strip().split("\\s+")[0];
                    boolean few = soft.matches("\\d+") && Long.parseLong(soft) < FILES_MIN;
                    String text = "This user's open file limit is " + soft
                            + ". Each client connection needs a file descriptor.";
                    findings.add(few ? Finding.warn("limits", text) : Finding.ok("limits", text));
                }
            }
        } catch (IOException e) {
            // Skip this check: /proc/self/limits exists only on Linux.
        }
    }
}
