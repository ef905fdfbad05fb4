package dev.baton.testing;

import dev.baton.server.DataDirectories;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Makes each new test server issue larger fencing tokens than all earlier ones, so that tests can share a database.
 * Elections move an ensemble to higher epochs, so this class tracks the directories of all servers. Thread-safe.
 */
final class GrowingTokens {
    private static final Set<Path> IN_USE = ConcurrentHashMap.newKeySet();

    private GrowingTokens() {}

    /** Prepares the new directories of a standalone server, or of all members of an ensemble. */
    static void initialize(Collection<ServerOptions> members) {
        // Do nothing if any member has a separate log directory, which DataDirectories does not support.
        if (members.stream().allMatch(member -> member.dataLogDir().equals(member.dataDir()))) {
            List<Path> dirs = members.stream().map(ServerOptions::dataDir).toList();
            noteRunningServers();
            DataDirectories.initialize(dirs);
        }
    }

    /** Records the current epochs of all tracked servers. Must be called before another server is initialized. */
    static void noteRunningServers() {
        IN_USE.forEach(GrowingTokens::noteEpoch);
    }

    /** Tracks the epoch of an ensemble member until {@link #forget} is called. */
    static void follow(Path dataDir) {
        IN_USE.add(dataDir);
    }

    /** Stops tracking a directory. Must be called before it is deleted. */
    static void forget(Path dataDir) {
        noteEpoch(dataDir);
        IN_USE.remove(dataDir);
    }

    /** Reads the epoch from disk, because a stopped or paused member cannot be queried. */
    static void noteEpoch(Path dataDir) {
        try {
            String epoch = Files.readString(dataDir.resolve("version-2/currentEpoch"));
            DataDirectories.noteEpoch(Long.parseLong(epoch.strip()));
        } catch (NoSuchFileException e) {
            return; // the member has no data, or its ensemble has just closed
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
