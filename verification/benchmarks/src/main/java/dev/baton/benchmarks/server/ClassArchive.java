package dev.baton.benchmarks.server;

import dev.baton.benchmarks.load.LoadFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The class data sharing (CDS) archive that Baton's scripts create when a server first starts. */
final class ClassArchive {
    private static final Map<String, Path> BY_CLASS_PATH = new HashMap<>();

    private ClassArchive() {}

    /** Returns the archive for a class path. It is created by the first call, and deleted when this process exits. */
    static synchronized Path of(String classPath, Path home) throws IOException {
        Path written = BY_CLASS_PATH.get(classPath);
        if (written == null) {
            Path directory = Files.createTempDirectory(home, "classes-");
            Path archive = home.resolve(directory.getFileName() + ".jsa");
            archive.toFile().deleteOnExit();
            int code = new ProcessBuilder(List.of(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:ArchiveClassesAtExit=" + archive,
                            "-Djava.io.tmpdir=" + directory,
                            "-cp",
                            classPath,
                            ServerKind.BATON.mainClass(false),
                            "--load-classes"))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join()
                    .exitValue();
            ProcessFiles.deleteTree(directory);
            if (code != 0 || !Files.exists(archive)) {
                throw new LoadFailedException("the JVM failed to write Baton's CDS archive, exit code " + code);
            }
            written = archive;
            BY_CLASS_PATH.put(classPath, archive);
        }
        return written;
    }
}
