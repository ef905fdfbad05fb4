package dev.baton.testing.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Tells {@code .ci/remove-leftovers} about the resources that would outlive this JVM if it were killed. */
public final class Leftovers {
    /** The directory in which resources are recorded. Empty unless {@code .ci/extended} runs the tests. */
    private static final Optional<Path> STATE =
            Optional.ofNullable(System.getenv("BATON_TEST_STATE")).map(Path::of);

    private Leftovers() {}

    /** Records a label, as {@code key} or {@code key=value}, that only this JVM puts on Docker resources. */
    public static void recordDockerLabel(String label) {
        if (STATE.isEmpty()) {
            return;
        }
        try {
            Files.writeString(
                    Files.createDirectories(STATE.get().resolve("docker")).resolve(label), "");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the directory for disk images and their mount points. */
    static Path diskDirectory() {
        return STATE.orElseGet(() -> Path.of(System.getProperty("java.io.tmpdir")));
    }
}
