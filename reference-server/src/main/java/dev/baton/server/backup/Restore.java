package dev.baton.server.backup;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.NewHistory;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Writes the data directories of a new ensemble, which begins a {@link NewHistory} from an old state. The sessions and
 * ephemeral znodes of that state are dropped, which also modifies the {@link PastTree} passed in.
 */
public final class Restore {
    private Restore() {}

    /**
     * Writes one directory for a standalone server.
     *
     * @throws StorageException if the directory contains files
     */
    public static void standalone(PastTree tree, Path dir, NewHistory history) throws IOException {
        requireEmpty(dir);
        StoredHistory.create(dir, tree.tree(), history, FileOpener.REAL);
    }

    /**
     * Writes one directory for each member of an ensemble, named after its server ID. All members must start from these
     * directories, because members without data could form a quorum without the restored ones.
     *
     * @param servers the members, for example {@code 1=host:2888:3888,2=host:2888:3888}
     * @return the {@code server.N} lines for the members' configuration files
     * @throws StorageException if the directory contains files
     */
    public static List<String> ensemble(PastTree tree, String servers, Path dir, NewHistory history)
            throws IOException {
        List<String> lines = new ArrayList<>();
        for (String server : servers.split(",(?=\\s*\\d+=)")) {
            lines.add("server." + server.strip());
        }
        EnsembleConfig config = EnsembleConfig.parse(String.join("\n", lines));
        requireEmpty(dir);
        for (EnsembleMember member : config.members().values()) {
            Path dataDir = dir.resolve(Long.toString(member.serverId()));
            StoredHistory.create(dataDir, tree.tree(), history, FileOpener.REAL);
            Files.writeString(dataDir.resolve("myid"), member.serverId() + "\n", StandardCharsets.US_ASCII);
        }
        return lines;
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
