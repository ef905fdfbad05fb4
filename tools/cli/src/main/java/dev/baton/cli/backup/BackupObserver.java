package dev.baton.cli.backup;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.config.MemberSettings;
import dev.baton.cli.ensemble.Member;
import dev.baton.server.BatonServer;
import dev.baton.server.PortReservation;
import dev.baton.server.config.ConfigLoader;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.ConfigText;
import dev.baton.server.file.FileOpener;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An observer whose files contain each transaction soon after its commit. It runs in this process, on any machine that
 * can reach the members' quorum and election ports. It opens all connections itself, so the members need no entry for
 * it.
 */
final class BackupObserver implements AutoCloseable {
    static final String AFTER_RESTORE = "If the ensemble was restored or rebuilt, it no longer accepts the observer's"
            + " data: restart this command with a new --data-dir.";

    private static final Duration PURGE_INTERVAL = Duration.ofHours(1);
    private static final int LAST_BYTE = 254;
    private static final int BYTE_VALUES = 256;
    private static final Duration POLL = Duration.ofMillis(20);

    private final BatonServer server;

    private BackupObserver(BatonServer server) {
        this.server = server;
    }

    /**
     * Starts the observer. It resumes from the files of an earlier run.
     *
     * @param ensemble the configuration that the ensemble stores in {@code /zookeeper/config}
     * @param wanted the observer's server ID, or null to pick a free one. It must be higher than the members' IDs,
     *     because the server with the higher ID opens the election connection
     * @param memberConfig a member's configuration file, from which the observer takes its TLS, login and limit
     *     settings, or null
     */
    static BackupObserver start(String ensemble, @Nullable Long wanted, Path dataDir, @Nullable Path memberConfig)
            throws IOException {
        long highest =
                Member.ofConfig(ensemble).stream().mapToLong(Member::id).max().orElse(-1);
        if (highest < 0) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "This is a standalone server, and only ensembles have observers. Use 'baton backup save --every'.");
        }
        long number = wanted == null ? freeNumber(highest) : wanted;
        if (highest >= number) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "Member " + highest
                            + " exists, and the observer's server ID must be higher. Set it with --number.");
        }
        Path config = dataDir.resolve("observer.cfg");
        boolean used = Files.exists(dataDir.resolve("myid")) || Files.exists(dataDir.resolve("version-2"));
        if (used && !Files.exists(config)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    dataDir + " belongs to another server. Specify a new data directory for the observer.");
        }
        FileOpener.REAL.createDirectories(dataDir);
        try (PortReservation quorum = PortReservation.open();
                PortReservation election = PortReservation.open()) {
            String own = "server." + number + "=127.0.0.1:" + quorum.port() + ":" + election.port() + ":observer";
            // Any other line of the server's answer would be an option here, and could name a file or a class.
            String members =
                    ensemble.lines().filter(EnsembleConfig.Builder::isMemberKey).collect(Collectors.joining("\n"));
            String settings = "multiAddress.enabled=true\ndataDir=" + ConfigText.valueOf(dataDir.toAbsolutePath());
            Files.writeString(config, members + "\n" + own + "\n" + settings + "\n");
            Files.writeString(dataDir.resolve("myid"), number + "\n");
            ServerOptions options = ConfigLoader.load(config, MemberSettings.forObserver(memberConfig), false)
                    .options()
                    .with(OptionTable.CLIENT_PORT_ADDRESS, "127.0.0.1")
                    .with(OptionTable.JOIN_UNLISTED, true)
                    .with(OptionTable.PURGE_INTERVAL, PURGE_INTERVAL)
                    .withClientPort(0);
            return new BackupObserver(BatonServer.start(options));
        }
    }

    /** Returns the lowest server ID that is greater than {@code highest} and has {@link #LAST_BYTE} as its low byte. */
    private static long freeNumber(long highest) {
        long number = highest - EnsembleMember.lastByte(highest) + LAST_BYTE;
        return number > highest ? number : number + BYTE_VALUES;
    }

    /** Waits until the observer has synchronized with the leader. */
    void awaitData(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!follows()) {
            if (System.nanoTime() - deadline > 0) {
                throw new CommandException(
                        ExitCode.NOT_CONNECTED,
                        "No leader accepted the observer within " + timeout.toSeconds()
                                + " s. This machine must be able to reach the quorum and election"
                                + " ports of all members. If they use TLS or authentication"
                                + " between members, pass a member's zoo.cfg with --config. " + AFTER_RESTORE);
            }
            awaitEnd(POLL);
        }
    }

    /** Returns whether the observer is connected to a leader and receiving new transactions. */
    boolean follows() {
        return server.status().isServing();
    }

    /** Waits for the given time, and throws an exception with the reason if the observer stops meanwhile. */
    void awaitEnd(Duration time) throws InterruptedException {
        try {
            String reason = server.terminated().get(time.toMillis(), TimeUnit.MILLISECONDS);
            throw new CommandException(ExitCode.FAILED, "The observer has stopped: " + reason);
        } catch (TimeoutException e) {
            return;
        } catch (ExecutionException e) {
            throw new CommandException(ExitCode.FAILED, "The observer has stopped: " + e.getCause());
        }
    }

    @Override
    public void close() {
        server.close();
    }
}
