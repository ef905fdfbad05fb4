package dev.baton.benchmarks.backup;

import dev.baton.server.backup.Backup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;

/** Makes one backup in a separate process, as an operator does. */
final class BackupProcess {
    private BackupProcess() {}

    /** @param args the data directory and the backup file to create */
    public static void main(String[] args) throws IOException {
        Path data = Path.of(args[0]);
        Backup.save(data, data, Path.of(args[1]), Instant.now());
    }

    /** Starts the process. */
    static Process start(Path data, Path target) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        BackupProcess.class.getName(),
                        data.toString(),
                        target.toString())
                .inheritIO()
                .start();
    }
}
