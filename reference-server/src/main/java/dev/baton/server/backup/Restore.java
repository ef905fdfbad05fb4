package dev.baton.server.backup;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the data directories of a new ensemble from an old state.
 *
 * <p>The new ensemble has a new identity, so its members and those of the old one refuse each other. Its epoch is higher
 * than each epoch of the old ensemble, so fencing tokens keep growing.
 */
public final class Restore {
    /**
     * The old ensemble may have had more elections after the backup. Elections are rarer than this number of them in the
     * life of a backup.
     */
    private static final long EPOCHS_AFTER_BACKUP = 1_000;

    private Restore() {}

    /**
     * Returns the epoch for a restored ensemble. It is the number of minutes since 1970. So a second restore from the
     * same backup has a higher epoch than the first one.
     *
     * @param lastZxid last known transaction of the old ensemble
     */
    public static long epochAfter(long lastZxid, Instant now) {
        return Math.max(
                Zxid.epoch(lastZxid) + EPOCHS_AFTER_BACKUP,
                Duration.between(Instant.EPOCH, now).toMinutes());
    }

    /**
     * Writes one directory for a standalone server.
     *
     * @param epoch see {@link #epochAfter}
     * @throws StorageException if the directory contains files
     */
    public static void standalone(PastTree tree, Path dir, long epoch) throws IOException {
        requireEmpty(dir);
        StoredHistory.create(dir, tree.tree(), epoch, newEnsemble(epoch));
    }

    /**
     * Writes one directory for each member of an ensemble, named by its number. All members must start from these
     * directories. Members without data could form a quorum without the restored ones.
     *
     * @param servers members as in {@code 1=host:2888:3888,2=host:2888:3888}
     * @param epoch see {@link #epochAfter}
     * @return the {@code server.N} lines for the configuration of the members
     * @throws StorageException if the directory contains files
     */
    public static List<String> ensemble(PastTree tree, String servers, Path dir, long epoch) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String server : servers.split(",(?=\\s*\\d+=)")) {
            lines.add("server." + server.strip());
        }
        EnsembleConfig config = EnsembleConfig.parse(String.join("\n", lines));
        requireEmpty(dir);
        EnsembleRecord ensemble = newEnsemble(epoch);
        for (EnsembleMember member : config.members().values()) {
            Path dataDir = dir.resolve(Long.toString(member.serverId()));
            StoredHistory.create(dataDir, tree.tree(), epoch, ensemble);
            Files.writeString(dataDir.resolve("myid"), member.serverId() + "\n", StandardCharsets.US_ASCII);
        }
        return lines;
    }

    /** Returns a new identity. The lists of members in the data belong to the old ensemble. */
    private static EnsembleRecord newEnsemble(long epoch) {
        long id = new SecureRandom().nextLong() | 1;
        return new EnsembleRecord(
                new EnsembleId(id, EnsembleId.CONFIRMED), EnsembleRecord.NOT_ALONE, null, null, "", Zxid.of(epoch, 0));
    }

    private static void requireEmpty(Path dir) throws IOException {
        if (Files.exists(dir)) {
            try (Stream<Path> files = Files.list(dir)) {
                if (files.findAny().isPresent()) {
                    throw new StorageException(dir + " is not empty. Choose another directory.");
                }
            }
        }
    }
}
